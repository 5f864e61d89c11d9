using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Keelson.ApiServer.Certificates;
using Keelson.Base.Codec;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Tools;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Machines;

/// <summary>The flags of <c>keelson up</c> that matter once there are other machines.</summary>
internal static class MasterFlags
{
    public const string Joined = "--joined";

    public const int DefaultPeerPort = 2380;

    private static readonly Option<string> Name = RoleOptions.NodeName();

    private static readonly Option<int> PeerPort = new Option<int>("--peer-port")
    {
        Description = "Where the store listens for other masters, if --bind-address lets other machines in.",
        DefaultValueFactory = static _ => DefaultPeerPort,
    }.Between(1, IPEndPoint.MaxPort, $"1 to {IPEndPoint.MaxPort}");

    private static readonly Option<bool> ForceNewCluster = new("--force-new-cluster")
    {
        Description = "Goes on as the only master, once most others are lost for ever. For one start.",
    };

    /// <summary>With this flag, <c>keelson join</c> signals that the cluster's flags are included.</summary>
    private static readonly Option<bool> HasJoined = new(Joined) { Hidden = true };

    public static void AddTo(Command command) =>
        Array.ForEach<Option>([Name, PeerPort, ForceNewCluster, HasJoined], command.Options.Add);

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
            ? null : IPText.Parse(MachineNode.FindAddress()));

    /// <summary>Configures the store to peer with the members of other masters.</summary>
    public static StoreServerOptions AsMember(
        this StoreServerOptions store, ParseResult flags, CertificateFiles certificates, string directory)
    {
        store = store with { ForceNewCluster = flags.GetValue(ForceNewCluster) };
        if (FindAddress(flags) is not { } address)
        {
            return store;
        }

        (string certificate, string key, string authority) = certificates.PreparePeer(address);
        int port = flags.GetValue(PeerPort);
        IEnumerable<IPEndPoint> others = (MachineFile.Find(directory)?.Introducers ?? []).Select(IPText.ParseEndPoint)
            .Concat(ContactsIn(directory).Select(contact => new IPEndPoint(contact.Address, port)));
        return store with
        {
            Name = ReadName(flags),
            ListenPeerUrls = [EndpointUrl.Https(new IPEndPoint(ApiAddressFlags.ReadBound(flags), port))],
            InitialAdvertisePeerUrls = [EndpointUrl.Https(new IPEndPoint(address, port))],
            // A cluster that is restored at the same address must not pass for the old one.
            InitialClusterToken = $"{Guid.NewGuid()}",
            Introducers = [.. others.Select(EndpointUrl.Https)],
            PeerSecurity = new TransportSecurity
            {
                CertificateFile = certificate,
                KeyFile = key,
                TrustedAuthorityFile = authority,
                RequiresClientCertificate = true,
                // Machines have several addresses, and only masters have a certificate of this authority.
                SkipsAddressCheck = true,
            },
        };
    }

    private static IEnumerable<IPEndPoint> ContactsIn(string directory) => HintFile.Contacts.Read(directory)
        .Select(static line => IPText.TryParseEndPoint(line, out IPEndPoint? contact) ? contact : null)
        .OfType<IPEndPoint>();
}
