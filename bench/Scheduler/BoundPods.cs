using System.Diagnostics;
using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scheduler;

/// <summary>Counts pods that have got a node.</summary>
internal sealed class BoundPods : IObjectHandler<Pod>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private int _count;

    public void Added(Pod value) => Count(value, before: null);

    public void Updated(Pod before, Pod after) => Count(after, before);

    public void Deleted(Pod value)
    {
    }

    public async Task WaitAsync(int count)
    {
        var idle = Stopwatch.StartNew();
        while (Volatile.Read(ref _count) is var bound && bound < count)
        {
            await Task.Delay(5);
            if (Volatile.Read(ref _count) > bound)
            {
                idle.Restart();
            }
            else if (idle.Elapsed > Patience)
            {
                throw new TimeoutException($"expected {count} pods with a node, but it stays at {bound}: raise NODES");
            }
        }
    }

    private void Count(Pod pod, Pod? before)
    {
        if (pod.Spec.NodeName.Length > 0 && before?.Spec.NodeName is not { Length: > 0 })
        {
            Interlocked.Increment(ref _count);
        }
    }
}
