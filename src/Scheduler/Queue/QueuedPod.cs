using Keelson.Base;
using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Queue;

/// <summary>A pod that waits for a node.</summary>
internal sealed class QueuedPod(Pod pod, PodProfile profile, TimeSpan added, ExponentialBackoff backoff)
{
    public Pod Pod { get; set; } = pod;

    public PodProfile Profile { get; set; } = profile;

    /// <summary>
    /// When the pod came first, since the scheduler began; among equal priorities the oldest goes first.
    /// </summary>
    public TimeSpan Added { get; } = added;

    public string Uid => Pod.Metadata.Uid;

    /// <summary>How often no node was found.</summary>
    public int Attempts { get; private set; }

    /// <summary>The end of its backoff after a failed attempt.</summary>
    public TimeSpan BackoffUntil { get; private set; }

    /// <summary>When the pod was last found to fit on no node.</summary>
    public TimeSpan UnschedulableAt { get; private set; }

    public QueueKind Queue { get; set; }

    /// <summary>The uids of the pods that are being deleted for it, even if they do not show that yet.</summary>
    public HashSet<string>? Victims { get; set; }

    /// <summary>At its last attempt, it needed devices.</summary>
    public bool UsesDevices { get; set; }

    /// <summary>Each consecutive failure doubles the backoff.</summary>
    public void BackOff(TimeSpan now)
    {
        Attempts++;
        BackoffUntil = now + backoff.AfterFailures(Attempts);
    }

    /// <summary>No node can run the pod: it waits for a change that may help.</summary>
    public void MarkUnschedulable(TimeSpan now)
    {
        UnschedulableAt = now;
        Queue = QueueKind.Unschedulable;
    }
}
