using Keelson.ApiServer.Requests;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.Scheduler;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// The messages of a master's log that <c>keelson status</c> shows. Those that are missing concern one request, or
/// something that status examines by itself: the store's health, leaders, KMS plugins, manifests and backups.
/// </summary>
internal static class MasterTroubles
{
    private const string Retried = "correct that; the master tries again by itself";
    private const string Reloaded = "correct the file; it is then read by itself";
    private const string CheckStore = "check the store; the master tries again by itself";
    private const string Report = "correct that if you can; otherwise report the log";

    /// <summary>Longer than a start, an election or the restart of another master.</summary>
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly TroubleKind Unreadable = new("objects", "delete or replace the object");

    public static IReadOnlyDictionary<string, TroubleKind> Kinds { get; } = new Dictionary<string, TroubleKind>
    {
        // Settings.
        [nameof(ApiLogMessages.AccessFileRefused)] = new("access", Reloaded),
        [nameof(ApiLogMessages.EncryptionNotReloaded)] = new("encryption", Reloaded) { HasSubject = false },
        [nameof(MasterLogMessages.CloudConfigUnusable)] = new("cloud", Reloaded) { HasSubject = false },
        [nameof(ApiLogMessages.AuditFieldUnknown)] = new("audit", "correct the policy, and restart this master"),
        [nameof(ApiLogMessages.VersionNotLowered)] = new("versions", "remove the flag, and restart this master"),
        [nameof(ApiLogMessages.ValidationNotRelaxed)] = new("versions", "remove the flag, and restart this master"),
        [nameof(ApiLogMessages.VersionNotRaised)] =
            new("versions", "the version then rises by itself") { Patience = Minute },
        [nameof(ApiLogMessages.ServiceRangeDiffers)] =
            new("services", "restart this master with the first of these as its --service-cluster-ip-range"),

        // Calls to other servers.
        [nameof(StartLogMessages.HasRival)] =
            new("store", "decide which cluster stays") { HasSubject = false, Patience = Minute / 2 },
        [nameof(ApiLogMessages.IssuerUnreachable)] =
            new("access", Retried) { Patience = Minute, SilenceMax = 2 * Minute },
        [nameof(ApiLogMessages.ReviewFailed)] =
            new("access", "check the webhook") { Patience = Minute / 2, SilenceMax = 10 * Minute },
        [nameof(ApiLogMessages.AuditEventsLost)] = new("audit", "correct that; later events are then recorded"),
        [nameof(ApiLogMessages.ApiUnavailable)] =
            new("APIs", "start its server, or delete the APIService") { Patience = 2 * Minute },
        [nameof(ApiLogMessages.NodeNotMeasured)] =
            new("metrics", "let the masters reach the node's port") { Patience = 2 * Minute, SilenceMax = Minute },
        [nameof(SchedulerLogMessages.ExtenderFailed)] =
            new("scheduler", "check the extender") { Patience = 2 * Minute, SilenceMax = Minute },

        // Stored objects.
        [nameof(ApiLogMessages.ObjectUnreadable)] = Unreadable,
        [nameof(ApiLogMessages.GrantUnreadable)] = Unreadable,
        [nameof(ApiLogMessages.LimitUnreadable)] = Unreadable,
        [nameof(ApiLogMessages.FlowUnreadable)] = Unreadable,
        // A watch of the past may meet an object that is long gone.
        [nameof(ApiLogMessages.ObjectLeftOut)] = Unreadable with { SilenceMax = TimeSpan.FromDays(1) },
        [nameof(ApiLogMessages.ValueNotTransformed)] =
            Repeating("encryption", "give every master the object's key") with { SilenceMax = 5 * Minute },

        // Background work.
        ["LoopFailed"] = NodeTroubles.CrashingLoop,
        [nameof(ApiLogMessages.CertificatesNotRenewed)] = new("certificates", Retried) { HasSubject = false },
        // It is tried only once in an interval of any length, and one attempt may meet an election.
        [nameof(ApiLogMessages.CompactionFailed)] =
            Repeating("compaction", CheckStore) with { SilenceMax = TimeSpan.MaxValue },
        [nameof(ApiLogMessages.WatchCacheInterrupted)] = Repeating("watches", CheckStore),
        [nameof(ApiLogMessages.KubernetesServiceNotKept)] = Repeating("services", Retried),
        [nameof(ApiLogMessages.BootstrapIncomplete)] = Lasting("access"),
        [nameof(ApiLogMessages.DefinitionsFailed)] = Repeating("APIs", Report),
        [nameof(ApiLogMessages.DefinitionNotWritten)] = Repeating("APIs", Retried) with { HasSubject = true },
        [nameof(ApiLogMessages.FlowNotWritten)] =
            new("flow control", Retried) { Patience = 2 * Minute, SilenceMax = 2 * Minute },
        [nameof(BalancerLogMessages.VirtualAddressNotHeld)] = new("virtual IP", Retried) { Patience = Minute / 4 },
        [nameof(MasterLogMessages.ComponentsNotPublished)] = Lasting("metrics"),
        [nameof(MasterLogMessages.SecretsNotEncrypted)] = Lasting("encryption") with { Patience = 2 * Minute },
        [nameof(MasterLogMessages.StartDelayed)] = Lasting("start") with { HasSubject = true },
        [nameof(SchedulerLogMessages.SchedulingFailed)] = Repeating("scheduler", Report),
        // These loops never say that they work again, so only a long run of failures counts.
        ["PlanFailed"] = new("controllers", Report) { Patience = 5 * Minute, SilenceMax = 5 * Minute },
        ["DiscoveryFailed"] = Repeating("controllers", Retried) with { Patience = 5 * Minute, SilenceMax = Minute },
        ["ReflectorFailed"] = new("controllers", Retried) { Patience = 5 * Minute, SilenceMax = 1.5 * Minute },
    };

    /// <summary>Work that says when it has recovered, and that a failover may interrupt.</summary>
    private static TroubleKind Lasting(string topic) => new(topic, Retried) { HasSubject = false, Patience = Minute };

    /// <summary>Work that logs a lasting failure every few seconds.</summary>
    private static TroubleKind Repeating(string topic, string advice) =>
        new(topic, advice) { HasSubject = false, Patience = Minute, SilenceMax = Minute / 2 };
}
