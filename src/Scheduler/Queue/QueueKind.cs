namespace Keelson.Scheduler.Queue;

/// <summary>Which queue a waiting pod is in.</summary>
internal enum QueueKind
{
    /// <summary>The pod is being placed, or has left the queue.</summary>
    None,

    /// <summary>To be tried as soon as possible.</summary>
    Active,

    /// <summary>To be tried when its backoff ends.</summary>
    Backoff,

    /// <summary>To be tried when the cluster has changed in a way that may help.</summary>
    Unschedulable,

    /// <summary>Not to be tried: it has scheduling gates.</summary>
    Gated,
}
