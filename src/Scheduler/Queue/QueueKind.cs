namespace Keelson.Scheduler.Queue;

/// <summary>Where a waiting pod is.</summary>
internal enum QueueKind
{
    /// <summary>It is being placed, or has left the queue.</summary>
    None,

    /// <summary>To be tried as soon as possible.</summary>
    Active,

    /// <summary>To be tried after a while.</summary>
    Backoff,

    /// <summary>To be tried when the cluster has changed in a way that may help.</summary>
    Unschedulable,

    /// <summary>Not to be tried: it has scheduling gates.</summary>
    Gated,
}
