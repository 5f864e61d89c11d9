using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Hosting.Local;

namespace Keelson.Cli.Flags;

/// <summary>The flags of <c>keelson up</c> that matter once there are other machines.</summary>
internal static class MasterFlags
{
    private static readonly Option<string> Name = Define.NodeName();

    private static readonly Option<int> PeerPort = Define.Flag<int>(
        FlagNames.PeerPort, "Port for store traffic between masters.")
        .WithDefault(ClusterSettings.DefaultPeerPort)
        .Between(1, IPEndPoint.MaxPort, $"1 to {IPEndPoint.MaxPort}")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> ForceNewCluster = Define.Flag<bool>(
        "--force-new-cluster", "Continue as the only master after quorum is permanently lost. Use for one start only.")
        .FirstStartOnly();

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Node, Name);
        command.AddFlags(HelpGroup.Store, PeerPort, ForceNewCluster);
    }

    public static int ReadPeerPort(ParseResult flags) => flags.GetValue(PeerPort);

    public static bool ReadForceNewCluster(ParseResult flags) => flags.GetValue(ForceNewCluster);

    public static string ReadName(ParseResult flags) => flags.GetRequiredValue(Name);

    /// <summary>Whether no flag fixes the address that the master or its node has.</summary>
    public static bool HasDefaultAddress(ParseResult flags, bool hasJoined) => FindAddress(flags, hasJoined) is null
        || (ApiAddressFlags.ReadAdvertised(flags) is null && FindAdvertised(flags) is not null);

    /// <summary>Null for a master that only its own machine reaches.</summary>
    public static IPAddress? FindAddress(ParseResult flags, bool hasJoined) =>
        IPAddress.IsLoopback(ApiAddressFlags.ReadBound(flags)) && !hasJoined
            && flags.GetResult(PeerPort) is not { Implicit: false }
            ? null
            : FindAdvertised(flags) ?? ApiAddressFlags.ReadBound(flags);

    /// <summary>Listening on all addresses implies that other machines, and their pods, are meant to connect.</summary>
    public static IPAddress? FindAdvertised(ParseResult flags) => ApiAddressFlags.ReadAdvertised(flags)
        ?? (ApiAddressFlags.ReadBound(flags).GetAddressBytes().Any(static part => part != 0)
            ? null : IPText.Parse(AddressChoice.FindFirst(FindFamilies(flags), FindRecorded(flags))));

    public static IReadOnlyList<AddressFamily> FindFamilies(ParseResult flags) =>
        ClusterFamily.Of(flags.GetRequiredValue<string>(FlagNames.DataDirectory), ServiceRangeFlags.Read(flags)[0]);

    private static string? FindRecorded(ParseResult flags) =>
        MachineFile.Find(flags.GetRequiredValue<string>(FlagNames.DataDirectory))?.Address;
}
