using System.Collections.Immutable;

namespace Keelson.NodeAgent.Situation;

/// <summary>What the agent knows of a pod's volumes.</summary>
/// <param name="AreReady">Containers can be started.</param>
/// <param name="ResyncAt">When to try again, or to bring them up to date; null for never.</param>
internal sealed record VolumeWorkerState(bool AreReady, DateTimeOffset? ResyncAt)
{
    /// <summary>The roots of the volumes that are ready, by their names in the pod.</summary>
    public ImmutableDictionary<string, VolumeRoot> Roots { get; init; } = ImmutableDictionary<string, VolumeRoot>.Empty;

    /// <summary>How often in a row the volumes could not be made, or not be released.</summary>
    public int Failures { get; init; }

    /// <summary>The pod has ended, and <see cref="ResyncAt"/> is about releasing its volumes.</summary>
    public bool IsReleasing { get; init; }

    /// <summary>The volumes that outlive the pod are free for other pods.</summary>
    public bool AreReleased { get; init; }

    /// <summary>The pod's files are gone, as the pod is.</summary>
    public bool AreRemoved { get; init; }

    /// <summary>
    /// The version of the pod that its volumes were last written from; null if none shows API objects.
    /// </summary>
    public Pod? WrittenFrom { get; init; }
}
