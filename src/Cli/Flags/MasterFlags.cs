using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Keelson.Base.Codec;
using Keelson.Cli.Help;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;

namespace Keelson.Cli.Flags;

/// <summary>The flags of <c>keelson up</c> that matter once there are other machines.</summary>
internal static class MasterFlags
{
    public const string Joined = "--joined";

    private static readonly Option<string> Name = Define.NodeName();

    private static readonly Option<int> PeerPort = Define.Flag<int>(
        "--peer-port", "Port for store traffic between masters.")
        .WithDefault(ControlPlaneOptions.DefaultPeerPort)
        .Between(1, IPEndPoint.MaxPort, $"1 to {IPEndPoint.MaxPort}")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> ForceNewCluster = Define.Flag<bool>(
        "--force-new-cluster", "Continue as the only master after quorum is permanently lost. Use for one start only.");

    /// <summary>With this flag, <c>keelson join</c> signals that the cluster's flags are included.</summary>
    private static readonly Option<bool> HasJoined = new(Joined) { Hidden = true };

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Node, Name);
        command.AddFlags(HelpGroup.Store, PeerPort, ForceNewCluster, HasJoined);
    }

    public static int ReadPeerPort(ParseResult flags) => flags.GetValue(PeerPort);

    public static bool ReadForceNewCluster(ParseResult flags) => flags.GetValue(ForceNewCluster);

    public static string ReadName(ParseResult flags) => flags.GetRequiredValue(Name);

    public static bool ReadJoined(ParseResult flags) => flags.GetValue(HasJoined);

    /// <summary>The same for the default of another flag.</summary>
    public static bool ReadJoined(SymbolResult flags) => flags.GetResult(HasJoined) is { Implicit: false };

    /// <summary>The arguments for a later start.</summary>
    public static string[] WithoutOneTimeFlags(IEnumerable<string> words) =>
    [
        .. words.Zip(words.Prepend(""))
            .Where(static pair => !pair.First.StartsWith(ForceNewCluster.Name, StringComparison.Ordinal)
                && !(pair.Second == ForceNewCluster.Name && bool.TryParse(pair.First, out _)))
            .Select(static pair => pair.First),
    ];

    /// <summary>Whether no flag fixes the address that the master or its node has.</summary>
    public static bool HasDefaultAddress(ParseResult flags) => FindAddress(flags) is null
        || (ApiAddressFlags.ReadAdvertised(flags) is null && FindAdvertised(flags) is not null);

    /// <summary>Null for a master that only its own machine reaches.</summary>
    public static IPAddress? FindAddress(ParseResult flags) =>
        IPAddress.IsLoopback(ApiAddressFlags.ReadBound(flags)) && !flags.GetValue(HasJoined)
            && flags.GetResult(PeerPort) is not { Implicit: false }
            ? null
            : FindAdvertised(flags) ?? ApiAddressFlags.ReadBound(flags);

    /// <summary>Listening on all addresses implies that other machines, and their pods, are meant to connect.</summary>
    public static IPAddress? FindAdvertised(ParseResult flags) => ApiAddressFlags.ReadAdvertised(flags)
        ?? (ApiAddressFlags.ReadBound(flags).GetAddressBytes().Any(static part => part != 0)
            ? null : IPText.Parse(AddressChoice.FindDefault()));
}
