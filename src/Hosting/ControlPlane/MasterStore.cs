using System.Net;
using Keelson.ApiServer.Certificates;
using Keelson.Base.Codec;
using Keelson.Client.Elections;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;

namespace Keelson.Hosting.ControlPlane;

/// <summary>The settings of the store member that runs inside a master or an arbiter.</summary>
internal static class MasterStore
{
    /// <summary>The revision history may take this part of the quota before it is compacted early.</summary>
    private const int HistoryDivisor = 4;

    public static long HistoryBytesMax(StoreServerOptions store) =>
        (store.QuotaBackendBytes > 0 ? store.QuotaBackendBytes : StoreServerOptions.QuotaBytesDefault) / HistoryDivisor;

    /// <summary>The settings that need no certificates, and can be validated before anything is written.</summary>
    public static StoreServerOptions OnSocket(ControlPlaneOptions options)
    {
        if (options.Store.IsInMemory)
        {
            return options.Store with { ListenClientUrls = [] };
        }

        return OnSocket(options.Store, options.DataDirectory, options.Upgrades);
    }

    public static StoreServerOptions OnSocket(StoreServerOptions store, string directory, UpgradeTarget upgrades)
    {
        var socket = EndpointUrl.Unix(StoreMembers.SocketIn(directory));
        return store with
        {
            DataDirectory = Path.Combine(directory, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
            IsUnattended = true,
            PeersCopy = Path.Combine(directory, OwnFiles.StorePeers),
            Tuning = store.Tuning with { MayCompress = () => store.Tuning.MayCompress() && !upgrades.MayGoBack() },
        };
    }

    public static StoreServerOptions Configure(ControlPlaneOptions options, CertificateFiles certificates)
    {
        StoreServerOptions store = WithPeers(OnSocket(options), options, certificates);
        if (options.ContinuousBackup is { } backup)
        {
            store = store with { Engine = (store.Engine ?? new()) with { ContinuousBackup = backup } };
        }

        return options.StorePort is not { } port ? store : store with
        {
            ListenClientUrls = [.. store.ListenClientUrls, EndpointUrl.Https(new IPEndPoint(IPAddress.Loopback, port))],
            ClientTls = certificates.ServeStore(),
        };
    }

    /// <summary>What the elections of controllers and scheduler follow.</summary>
    /// <param name="store">Null for an external store.</param>
    public static StoreTerm ReadTerm(StoreNode? store)
    {
        if (store?.RaftStatus is not { Leader.Value: not 0 } status)
        {
            return default;
        }

        if (store.Roster.Arbiters.Contains(status.Leader))
        {
            return new StoreTerm(status.Term.Value, StoreLeader.NoCandidate);
        }

        bool leads = status.Role == Raft.RaftRole.Leader;
        return new StoreTerm(status.Term.Value, leads ? StoreLeader.ThisCandidate : StoreLeader.OtherCandidate);
    }

    /// <summary>Configures the store to peer with the members of other masters.</summary>
    private static StoreServerOptions WithPeers(
        StoreServerOptions store, ControlPlaneOptions options, CertificateFiles certificates)
    {
        if (options.Address is not { } address)
        {
            return store;
        }

        _ = certificates.PreparePeer(address);
        var listen = new IPEndPoint(options.Listen.Address, options.PeerPort);
        return WithPeers(store with { Name = options.Name }, options.DataDirectory, listen, address);
    }

    /// <summary>The same for any machine with a member, once it has its certificate.</summary>
    public static StoreServerOptions WithPeers(
        StoreServerOptions store, string directory, IPEndPoint listen, IPAddress address)
    {
        int port = listen.Port;
        IEnumerable<EndpointUrl> others = (MachineFile.Find(directory)?.Introducers ?? [])
            .Select(static member => EndpointUrl.Https(IPText.ParseEndPoint(member)))
            .Concat(HintFile.Contacts.Read(directory).Select(master => PeerUrlOf(master, port)).OfType<EndpointUrl>());
        return store with
        {
            ListenPeerUrls = [EndpointUrl.Https(listen)],
            InitialAdvertisePeerUrls = [EndpointUrl.Https(new IPEndPoint(address, port))],
            // A cluster that is restored at the same address must not pass for the old one.
            InitialClusterToken = $"{Guid.NewGuid()}",
            Introducers = [.. others],
            PeerSecurity = ArbiterFiles.PeerSecurityOf(directory, store.IsArbiter),
        };
    }

    /// <summary>A name stays in the URL, and so is looked up for each connection.</summary>
    /// <param name="master">An API server, as HOST:PORT.</param>
    private static EndpointUrl? PeerUrlOf(string master, int port) =>
        EndpointUrl.Parse($"https://{master[..(master.LastIndexOf(':') + 1)]}{port}", out _);
}
