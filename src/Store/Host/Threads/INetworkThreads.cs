namespace Keelson.Store.Host.Threads;

/// <summary>What a server's network code does for the engine, to save thread switches and system calls.</summary>
internal interface INetworkThreads
{
    /// <summary>
    /// Runs work on this thread when it has handled what it read from a socket. False if the caller must find another
    /// thread. The work may block, and must not throw.
    /// </summary>
    bool TryDefer(IThreadPoolWorkItem work);

    /// <summary>Runs work that does not block, and then sends the responses that it wrote together.</summary>
    void Gather(IThreadPoolWorkItem work);
}
