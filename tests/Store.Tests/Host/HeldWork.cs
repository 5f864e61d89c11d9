using Keelson.Store.Host.Threads;

namespace Keelson.Store.Tests.Host;

/// <summary>A thread that reads a socket, and runs its deferred work only when the test says so.</summary>
internal sealed class HeldWork : INetworkThreads
{
    private IThreadPoolWorkItem? _deferred;

    public bool TryDefer(IThreadPoolWorkItem work) => (_deferred ??= work) == work;

    public void Gather(IThreadPoolWorkItem work) => work.Execute();

    public void Run() => Interlocked.Exchange(ref _deferred, null)!.Execute();
}
