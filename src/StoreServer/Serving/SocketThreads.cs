using Keelson.Rpc.Server.Connections;
using Keelson.Store.Host.Threads;

namespace Keelson.StoreServer.Serving;

/// <summary>Connects the engine, which knows no sockets, to the threads that read and write them.</summary>
internal sealed class SocketThreads : INetworkThreads
{
    public bool TryDefer(IThreadPoolWorkItem work) => PolledStream.TryDefer(work);

    public void Gather(IThreadPoolWorkItem work)
    {
        using var group = SendGroup.Open();
        work.Execute();
    }
}
