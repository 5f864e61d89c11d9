namespace Keelson.Scheduler.Configuration;

/// <summary>
/// How the pods of one spec.schedulerName are placed. The defaults are upstream's (scheduler, apis/config/v1:
/// default_plugins.go and defaults.go).
/// </summary>
internal sealed record SchedulerProfile
{
    public const string DefaultName = "default-scheduler";

    public static SchedulerProfile Default { get; } = new();

    public string Name { get; init; } = DefaultName;

    public SchedulerPlugins DisabledFilters { get; init; }

    /// <summary>A plugin that is missing does not score.</summary>
    public IReadOnlyDictionary<SchedulerPlugins, int> Weights { get; init; } = new Dictionary<SchedulerPlugins, int>
    {
        [SchedulerPlugins.TaintToleration] = 3,
        [SchedulerPlugins.NodeAffinity] = 2,
        [SchedulerPlugins.PodTopologySpread] = 2,
        [SchedulerPlugins.InterPodAffinity] = 2,
        [SchedulerPlugins.DynamicResources] = 2,
        [SchedulerPlugins.NodeResourcesFit] = 1,
        [SchedulerPlugins.NodeResourcesBalancedAllocation] = 1,
        [SchedulerPlugins.ImageLocality] = 1,
    };

    public bool Preempts { get; init; } = true;

    /// <summary>0 leaves the choice to the scheduler.</summary>
    public int PercentageOfNodesToScore { get; init; }

    public ResourceScoring Scoring { get; init; } = new();

    public IReadOnlyList<string> BalancedResources { get; init; } = ["cpu", "memory"];

    /// <summary>Extended resources that need not be left on a node.</summary>
    public IReadOnlyList<string> IgnoredResources { get; init; } = [];

    /// <summary>Resources that are ignored by the part of their name before the slash.</summary>
    public IReadOnlyList<string> IgnoredResourceGroups { get; init; } = [];

    /// <summary>What the required affinity of a running pod counts for a new pod that it matches.</summary>
    public int HardPodAffinityWeight { get; init; } = 1;

    /// <summary>The terms of running pods score only for a pod that has preferred terms itself.</summary>
    public bool IgnoresTermsOfExistingPods { get; init; }

    /// <summary>Holds for every pod, besides its own.</summary>
    public NodeAffinity? AddedAffinity { get; init; }

    /// <summary>For pods without constraints; null for the built-in ones.</summary>
    public IReadOnlyList<TopologySpreadConstraint>? DefaultConstraints { get; init; }

    /// <summary>How long a pod that has its node waits for its volumes.</summary>
    public TimeSpan VolumeTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a pod waits for the binding conditions of its devices.</summary>
    public TimeSpan DeviceTimeout { get; init; } = TimeSpan.FromMinutes(10);

    public bool Filters(SchedulerPlugins plugin) => (DisabledFilters & plugin) == 0;

    public bool Ignores(string resource) => resource.IndexOf('/', StringComparison.Ordinal) is > 0 and var slash
        && (IgnoredResources.Contains(resource) || IgnoredResourceGroups.Contains(resource[..slash]));
}
