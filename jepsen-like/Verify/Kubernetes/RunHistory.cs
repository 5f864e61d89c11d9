using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Kubernetes;

/// <summary>All that was done and seen in a run.</summary>
internal sealed record RunHistory
{
    public IReadOnlyList<ObjectCall> Calls { get; init; } = [];

    public IReadOnlyList<WatchSession> Watches { get; init; } = [];

    /// <summary>The watches that did not deliver the last write in time.</summary>
    public IReadOnlyList<Anomaly> StuckWatches { get; init; } = [];

    /// <summary>The latest version that a watch has reached; null if one has delivered the last write.</summary>
    public long? WatchedUpTo { get; init; }

    /// <summary>Creations of objects that nobody changes or deletes.</summary>
    public IReadOnlyList<ObjectCall> Inserts { get; init; } = [];

    /// <summary>The final lists of those objects, one from each master.</summary>
    public IReadOnlyList<ObjectCall> FinalReads { get; init; } = [];

    /// <summary>The containers of the StatefulSet's pods.</summary>
    public IReadOnlyList<ContainerSpan> Containers { get; init; } = [];

    /// <summary>What was still wrong when the time to recover was over.</summary>
    public IReadOnlyList<string> Unsettled { get; init; } = [];

    public TimeSpan Ended { get; init; }
}
