using Keelson.Bench.Scale.Clients;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>
/// One watch for each object that any pod of a node mounts (kubernetes,
/// pkg/kubelet/util/manager/watch_based_manager.go).
/// </summary>
internal sealed class SourceWatches(NodeContext node)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<VolumeSource, Entry> _watches = [];

    /// <summary>Completes when the object was listed.</summary>
    public Task AcquireAsync(VolumeSource source)
    {
        lock (_lock)
        {
            Entry entry = _watches.GetValueOrDefault(source) ?? (_watches[source] = Start(source));
            entry.Pods++;
            return entry.Loop.Synced.WaitAsync(node.Stop);
        }
    }

    public void Release(VolumeSource source)
    {
        lock (_lock)
        {
            Entry entry = _watches[source];
            if (--entry.Pods == 0)
            {
                _watches.Remove(source);
                entry.Stop.Cancel();
                entry.Stop.Dispose();
            }
        }
    }

    private Entry Start(VolumeSource source)
    {
        Entry entry = new(
            new WatchLoop(node.Session, source.WatchPath), CancellationTokenSource.CreateLinkedTokenSource(node.Stop));
        CancellationToken stop = entry.Stop.Token;
        node.Scope.Start(() => entry.Loop.RunAsync(stop));
        return entry;
    }

    private sealed record Entry(WatchLoop Loop, CancellationTokenSource Stop)
    {
        public int Pods { get; set; }
    }
}
