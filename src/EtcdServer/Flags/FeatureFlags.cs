namespace Keelson.EtcdServer.Flags;

/// <summary>Feature gates and tuning of etcd's internals.</summary>
internal static class FeatureFlags
{
    public const string Title = "Features";

    private const string OwnFiles = "Keelson has its own storage engine";

    public static readonly Flag[] All =
    [
        Flag.Served("feature-gates", FlagKind.List, "",
            "InitialCorruptCheck=true; CompactHashCheck, SetMemberLocalAddr. Others are always on or not needed.",
            static (options, value) => options with { FeatureGates = value.Words }),
        Flag.Served("scrub-interval", FlagKind.OwnDuration, "24h",
            "Interval between checks of all of this member's files (0: never).",
            static (options, value) => options with { ScrubInterval = value.Duration }),
        Flag.Served("corrupt-check-time", FlagKind.Duration, "0s",
            "Interval between corruption checks across members (0: never).",
            static (options, value) => options with { CorruptCheckTime = value.Duration }),
        Flag.Served("compact-hash-check-time", FlagKind.Duration, "1m",
            "Interval between compaction hash checks.",
            static (options, value) => options with { CompactHashCheckTime = value.Duration }),
        Flag.WithoutEffect("compaction-batch-limit", FlagKind.Unsigned, "1000",
            "Revisions that compaction drops at a time.", OwnFiles),
        Flag.WithoutEffect("compaction-sleep-interval", FlagKind.Duration, "10ms",
            "Pause of compaction.", OwnFiles),
        Flag.WithoutEffect("snapshot-catchup-entries", FlagKind.Unsigned, "5000",
            "Log entries kept for slow members.",
            "the log is kept as far back as the older of two checkpoints"),
        Flag.Served("max-learners", FlagKind.Unsigned, "1",
            "Maximum number of learners.",
            static (options, value) => options with { LearnersMax = value.Number }),
        Flag.WithoutEffect("downgrade-check-time", FlagKind.Duration, "5s",
            "Interval between downgrade checks.",
            "it lasts until it is canceled or etcd takes the place of this program"),
        Flag.WithoutEffect("wait-cluster-ready-timeout", FlagKind.Duration, "5s",
            "How long to wait for quorum before serving.",
            "a member serves when there is one"),
        Flag.WithoutEffect("memory-mlock", FlagKind.Boolean, "false",
            "Keep the database in memory.", OwnFiles),
        Flag.WithoutEffect("bootstrap-defrag-threshold-megabytes", FlagKind.Unsigned, "0",
            "Defragment at start.", OwnFiles),
        Flag.Served("unsafe-no-fsync", FlagKind.Boolean, "false",
            "Do not wait for the disk. A power failure can then lose or damage the data.",
            static (options, value) => options with { UnsafeNoFsync = value.Boolean }),
        Flag.Served("set-member-localaddr", FlagKind.Boolean, "false",
            "Connect to other members from the first address in initial-advertise-peer-urls that is not loopback.",
            static (options, value) => options with { SetsLocalAddress = value.Boolean }),
        Flag.Served("initial-corrupt-check", FlagKind.Boolean, "false",
            "Check for corruption against the other members before serving.",
            static (options, value) => options with { InitialCorruptCheck = value.Boolean }),
        Flag.Served("compact-hash-check-enabled", FlagKind.Boolean, "false",
            "Compare the members' hashes after each compaction.",
            static (options, value) => options with { CompactHashCheck = value.Boolean }),
        Flag.WithoutEffect("enable-lease-checkpoint", FlagKind.Boolean, "false",
            "Replicate remaining lease TTLs.",
            "deadlines are always replicated"),
        Flag.WithoutEffect("enable-lease-checkpoint-persist", FlagKind.Boolean, "false",
            "Persist remaining lease TTLs.",
            "deadlines are always replicated"),
        Flag.WithoutEffect("stop-grpc-service-on-defrag", FlagKind.Boolean, "false",
            "Refuse calls during defragmentation.",
            "defragmentation stops nothing here"),
        Flag.WithoutEffect("txn-mode-write-with-shared-buffer", FlagKind.Boolean, "true",
            "Share a read buffer.", OwnFiles),
    ];
}
