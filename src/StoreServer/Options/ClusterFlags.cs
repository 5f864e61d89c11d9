namespace Keelson.StoreServer.Options;

/// <summary>Flags about the cluster's members.</summary>
internal static class ClusterFlags
{
    public const string Title = "Clustering";

    private const string NoDiscovery =
        "this is the discovery of etcd's v2 API: use --discovery-endpoints or --discovery-srv";
    private const string NoProxy = "there is no v2 proxy";

    public static readonly Flag[] All =
    [
        Flag.Served("initial-advertise-peer-urls", FlagKind.Urls, "http://localhost:2380",
            "Peer URLs to advertise. They determine the member ID.",
            static (options, value) => options with { InitialAdvertisePeerUrls = value.Urls }),
        Flag.Served("initial-cluster", FlagKind.Text, "",
            "Initial members (name=url,name=url), the same on each. Ignored if data exists.",
            static (options, value) => options with { InitialCluster = value.Text }),
        Flag.Served("initial-cluster-state", FlagKind.Text, "new",
            "Cluster state: new or existing. Ignored if data exists.",
            static (options, value) => options with { InitialClusterState = value.Text }),
        Flag.Served("initial-cluster-token", FlagKind.Text, "etcd-cluster",
            "Token that makes the cluster ID unique.",
            static (options, value) => options with { InitialClusterToken = value.Text }),
        Flag.Served("advertise-client-urls", FlagKind.Urls, "http://localhost:2379",
            "Client URLs to advertise in the member list.",
            static (options, value) => options with { AdvertiseClientUrls = value.Urls }),
        Flag.Served("auto-compaction-mode", FlagKind.Text, "periodic",
            "Compaction mode: periodic or revision.",
            static (options, value) => options with { AutoCompactionMode = value.Text }),
        Flag.Served("auto-compaction-retention", FlagKind.Text, "0",
            "History to keep: a duration, hours or revisions (0: all).",
            static (options, value) => options with { AutoCompactionRetention = value.Text }),
        Flag.Served("strict-reconfig-check", FlagKind.Boolean, "true",
            "Reject membership changes that would lose quorum.",
            static (options, value) => options with { StrictReconfigurationCheck = value.Boolean }),
        Flag.WithoutEffect("pre-vote", FlagKind.Boolean, "true",
            "Enable Raft pre-vote.", "it is always on: without it a member that returns disturbs the others"),
        .. DiscoveryFlags.All,
        Flag.Refused("discovery", FlagKind.Text, "",
            "Discovery service.", NoDiscovery),
        Flag.WithoutEffect("discovery-fallback", FlagKind.Text, "proxy",
            "Behavior when discovery fails.", NoDiscovery),
        Flag.Refused("discovery-proxy", FlagKind.Text, "",
            "Proxy to the discovery service.", NoDiscovery),
        Flag.Served("enable-v2", FlagKind.Boolean, "false",
            "Serve etcd's v2 API at /v2/, with a separate key space. Set it on every member.",
            static (options, value) => options with { HasKeysV2 = value.Boolean }),
        Flag.Refused("enable-v2v3", FlagKind.Text, "",
            "Keep the v2 API's keys among those of v3.",
            "v2 keys have a tree of their own, and --enable-v2 also shows those of v3"),
        Flag.Served("v2-deprecation", FlagKind.Text, "write-only",
            "With write-only-drop-data or gone, a directory of etcd is taken over without its v2 keys.",
            static (options, value) => options with { V2Deprecation = value.Text }),
        Flag.Refused("proxy", FlagKind.Text, "off",
            "v2 proxy mode.", NoProxy),
        Flag.WithoutEffect("proxy-failure-wait", FlagKind.Unsigned, "5000",
            "v2 proxy.", NoProxy),
        Flag.WithoutEffect("proxy-refresh-interval", FlagKind.Unsigned, "30000",
            "v2 proxy.", NoProxy),
        Flag.WithoutEffect("proxy-dial-timeout", FlagKind.Unsigned, "1000",
            "v2 proxy.", NoProxy),
        Flag.WithoutEffect("proxy-write-timeout", FlagKind.Unsigned, "5000",
            "v2 proxy.", NoProxy),
        Flag.WithoutEffect("proxy-read-timeout", FlagKind.Unsigned, "0",
            "v2 proxy.", NoProxy),
        Flag.Served("force-new-cluster", FlagKind.Boolean, "false",
            "Continue as a single-member cluster. The other members must never run again.",
            static (options, value) => options with { ForceNewCluster = value.Boolean }),
        Flag.Served("force-new-cluster-bump-amount", FlagKind.Unsigned, "0",
            "With --force-new-cluster: raise the revision by this much and compact it.",
            static (options, value) => options with { ForcedRevisionBump = value.Number }),
        Flag.Served("auto-replace", FlagKind.Boolean, "true",
            "Replace a member that has lost its log or its disk by a new one.",
            static (options, value) => options with { ReplacesMembers = value.Boolean }),
    ];
}
