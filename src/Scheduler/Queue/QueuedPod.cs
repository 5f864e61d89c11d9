using Keelson.Base;
using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Queue;

/// <summary>A pod that waits for a node.</summary>
internal sealed class QueuedPod(Pod pod, PodProfile profile, TimeSpan added)
{
    private static readonly GrowingPause Pause = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    public Pod Pod { get; set; } = pod;

    public PodProfile Profile { get; set; } = profile;

    /// <summary>When it came first, since the scheduler began; among equal priorities the oldest goes first.</summary>
    public TimeSpan Added { get; } = added;

    public string Uid => Pod.Metadata.Uid;

    /// <summary>How often no node was found.</summary>
    public int Attempts { get; private set; }

    /// <summary>The end of its backoff after a failed attempt.</summary>
    public TimeSpan RestsUntil { get; private set; }

    /// <summary>When it was set aside because nothing in the cluster can run it.</summary>
    public TimeSpan SetAsideAt { get; private set; }

    public QueuePlace Place { get; set; }

    /// <summary>Each consecutive failure doubles the backoff.</summary>
    public void Rest(TimeSpan now)
    {
        Attempts++;
        RestsUntil = now + Pause.AfterFailures(Attempts);
    }

    /// <summary>No node can run the pod: it waits for a change that may help.</summary>
    public void SetAside(TimeSpan now)
    {
        Rest(now);
        SetAsideAt = now;
        Place = QueuePlace.Unschedulable;
    }
}
