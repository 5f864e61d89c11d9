namespace Keelson.Store.Host.Proposals;

/// <summary>Where the code goes on that waits for a proposal.</summary>
internal enum ContinuesOn
{
    /// <summary>On a thread of its own: it may block.</summary>
    OwnThread = 0,

    /// <summary>On one thread with the others of its batch: it never blocks.</summary>
    BatchThread,

    /// <summary>
    /// On the thread that applied it, if its batch is small and has only such callers. It only sends a response, which
    /// costs less than waking another thread.
    /// </summary>
    ApplyThread,

    /// <summary>
    /// On the thread that proposed it, which waits. It also makes the steps towards the answer if nobody else does.
    /// </summary>
    WaitingThread,
}
