using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.Cluster;

/// <summary>Translates the options into those of the server that runs the member.</summary>
internal static class MemberOptions
{
    private static readonly SettingNames Names = new(
        nameof(ClusterStoreOptions.Members),
        nameof(ClusterStoreOptions.IsJoining),
        nameof(ClusterStore.AddMemberAsync),
        "stop all, and begin anew from a backup of the most recent one's directory");

    /// <summary>Fills in what follows from the replicas and from the store's options.</summary>
    /// <exception cref="ArgumentException">Some options do not fit together.</exception>
    public static ClusterStoreOptions Complete(ClusterStoreOptions options)
    {
        options.Store.Check();
        TimeSpan? retention = options.HistoryRetention
            ?? (options.Store.HasChosenRetention ? options.Store.HistoryRetention : options.DefaultRetention);
        options = options with
        {
            HistoryRetention = retention,
            Store = retention is null ? options.Store : options.Store with { HistoryRetention = retention },
            LoggerFactory = options.LoggerFactory ?? options.Store.LoggerFactory,
        };
        bool hasMembers = options.Members.Count > 0 || options.Name.Length > 0 || options.IsJoining;
        if (hasMembers == (options.Replicas is not null))
        {
            throw new ArgumentException(
                $"expected either {nameof(options.Replicas)}, or {nameof(options.Name)} and {nameof(options.Members)}, "
                + $"found {(hasMembers ? "both" : "neither")}",
                nameof(options));
        }

        if (options.Replicas is not { } replicas)
        {
            return options;
        }

        int ordinal = replicas.FindOrdinal();
        Uri own = replicas.AddressOf(ordinal);
        if (options.Certificates is not null && own.Scheme != "https")
        {
            throw new ArgumentException($"expected https, since certificates are given, found {own}", nameof(options));
        }

        RequireSameAddresses(options.Directory, replicas);
        bool isHostName = own is { HostNameType: UriHostNameType.Dns, IsLoopback: false };
        return options with
        {
            Name = ClusterReplicas.NameOf(ordinal),
            Members = Enumerable.Range(0, replicas.Count).Union([ordinal])
                .ToDictionary(ClusterReplicas.NameOf, replicas.AddressOf),
            Listen = options.Listen ?? (isHostName ? new Uri($"{own.Scheme}://[::]:{own.Port}") : own),
        };
    }

    /// <exception cref="ArgumentException">Some options do not fit together.</exception>
    public static StoreServerOptions Of(ClusterStoreOptions options)
    {
        if (!options.Members.TryGetValue(options.Name, out Uri? own))
        {
            throw new ArgumentException(
                $"expected one of the members {string.Join(", ", options.Members.Keys)}, found \"{options.Name}\"",
                nameof(options));
        }

        Check(options, own);
        EndpointUrl[] clients = options.Clients is { } address ? [Parse(address)] : [];
        var member = new StoreServerOptions
        {
            Name = options.Name,
            DataDirectory = options.Directory,
            InitialCluster = string.Join(
                ',', options.Members.Select(static each => $"{each.Key}={TextOf(each.Value)}")),
            InitialClusterState = options.IsJoining ? "existing" : "new",
            InitialAdvertisePeerUrls = [Parse(own)],
            ListenPeerUrls = [Parse(options.Listen ?? own)],
            ListenClientUrls = clients,
            AdvertiseClientUrls = clients,
            AutoCompactionRetention = $"{(long)(options.HistoryRetention?.TotalMilliseconds ?? 0)}ms",
            PeerSecurity = SecurityOf(options.Certificates),
            ClientSecurity = options.Clients?.Scheme == "https" ? SecurityOf(options.Certificates) : new(),
            ReplacesMembers = options.ReplacesMembers,
            Names = Names,
            Replicas = options.Replicas is { Count: var count }
                ? [.. Enumerable.Range(0, count).Select(ClusterReplicas.NameOf)]
                : null,
            SurplusUrls = [.. options.Replicas?.SurplusAddresses.Select(Parse) ?? []],
            Engine = options.Store,
            // A server's quota raises an alarm that outlasts its cause, and a program has nobody to disarm it.
            QuotaBackendBytes = -1,
            ReplicaQuotaBytes = options.QuotaBytes,
            RequestBytesMax = options.Store.RequestBytesMax,
            TxnOperationsMax = options.Store.TransactionOperationsMax,
            WatchProgressNotifyInterval = options.Store.WatchProgressInterval,
            ScrubInterval = options.Store.ScrubInterval ?? TimeSpan.Zero,
        };
        // An embedded member needs no client URLs, but a server's validation requires them.
        StoreServerOptions serving = clients.Length > 0
            ? member
            : member with { ListenClientUrls = member.ListenPeerUrls, ClientSecurity = member.PeerSecurity };
        string[] errors = [.. serving.Validate()];
        return errors.Length == 0 ? member : throw new ArgumentException(string.Join('\n', errors), nameof(options));
    }

    /// <summary>Makes the checks that the server would otherwise report in terms of its flags.</summary>
    /// <exception cref="ArgumentException">Some options do not fit together.</exception>
    private static void Check(ClusterStoreOptions options, Uri own)
    {
        Uri listen = options.Listen ?? own;
        if (Parse(listen) is { IsUnix: false } address && address.ToIPEndPoint() is null)
        {
            throw new ArgumentException(
                $"{nameof(options.Listen)}: expected an address to listen on, such as {listen.Scheme}://0.0.0.0:"
                + $"{listen.Port}, found the name {listen.Host}",
                nameof(options));
        }

        if (options.Certificates is null && (own.Scheme == "https" || listen.Scheme == "https"))
        {
            throw new ArgumentException(
                $"{nameof(options.Certificates)}: expected files for {own}, found none", nameof(options));
        }

        if (options.Certificates is not null && !new[] { own, listen, options.Clients }.Any(IsSecure))
        {
            throw new ArgumentException($"expected https, since certificates are given, found {own}", nameof(options));
        }

        if (options.QuotaBytes <= 0)
        {
            throw new ArgumentException(
                $"{nameof(options.QuotaBytes)}: expected a positive size, found {options.QuotaBytes}", nameof(options));
        }

        if (options.HistoryRetention is { TotalMilliseconds: < 1 } retention)
        {
            throw new ArgumentException(
                $"{nameof(options.HistoryRetention)}: expected a positive duration, found {retention}",
                nameof(options));
        }
    }

    /// <summary>Replicas would listen at their new addresses, and call each other at the old ones for ever.</summary>
    private static void RequireSameAddresses(string directory, ClusterReplicas replicas)
    {
        Uri[] known = [.. from peer in PeersFile.Read(directory) from url in peer.Urls select new Uri($"{url}")];
        if (known.Length > 0
            && !Enumerable.Range(0, ClusterReplicas.CountMax).Select(replicas.AddressOf).Intersect(known).Any())
        {
            throw new IOException(
                $"expected the other replicas at {replicas.Address}, but {directory} knows them at "
                + $"{string.Join(", ", known.Select(TextOf))}. To change the addresses, begin anew from a backup");
        }
    }

    private static bool IsSecure(Uri? address) => address?.Scheme == "https";

    private static TransportSecurity SecurityOf(ClusterCertificates? files) => files is null
        ? new TransportSecurity()
        : new TransportSecurity
        {
            CertificateFile = files.Certificate,
            KeyFile = files.Key,
            TrustedAuthorityFile = files.Authority,
            RequiresClientCertificate = true,
        };

    private static EndpointUrl Parse(Uri address) =>
        EndpointUrl.Parse(TextOf(address), out string error) ?? throw new ArgumentException(error, nameof(address));

    public static string TextOf(Uri address) => address.GetLeftPart(UriPartial.Authority);
}
