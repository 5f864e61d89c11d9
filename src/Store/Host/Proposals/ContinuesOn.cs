namespace Keelson.Store.Host.Proposals;

/// <summary>The thread on which the caller of a proposal continues.</summary>
internal enum ContinuesOn
{
    /// <summary>On a thread of its own: the caller may block.</summary>
    OwnThread = 0,

    /// <summary>On one thread with the other callers of its batch: it must not block.</summary>
    BatchThread,

    /// <summary>
    /// On the thread that applied it, if its batch is small and has only such callers. It only sends a response, which
    /// costs less than waking another thread.
    /// </summary>
    ApplyThread,

    /// <summary>
    /// On the thread that proposed it, which blocks. That thread also runs the loops' steps if no other one does.
    /// </summary>
    WaitingThread,
}
