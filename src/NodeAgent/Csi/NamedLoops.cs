using System.Collections.Concurrent;

namespace Keelson.NodeAgent.Csi;

/// <summary>Named background loops, each running until it is stopped by its name.</summary>
internal sealed class NamedLoops
{
    private readonly ConcurrentDictionary<string, (CancellationTokenSource Stop, Task Task)> _loops =
        new(StringComparer.Ordinal);

    public IEnumerable<string> Names => _loops.Keys;

    /// <summary>Does nothing if a loop has the name. Calls with one name must not overlap.</summary>
    public void Start(string name, Func<CancellationToken, Task> loop)
    {
        if (!_loops.ContainsKey(name))
        {
            var stop = new CancellationTokenSource();
            _loops[name] = (stop, loop(stop.Token));
        }
    }

    /// <summary>Returns when the loop has ended, or at once if there is none.</summary>
    public async Task StopAsync(string name)
    {
        if (!_loops.TryRemove(name, out (CancellationTokenSource Stop, Task Task) loop))
        {
            return;
        }

        using CancellationTokenSource stop = loop.Stop;
        await stop.CancelAsync();
        try
        {
            await loop.Task;
        }
        catch (OperationCanceledException)
        {
            // The requested cancellation.
        }
    }

    public Task StopAllAsync() => Task.WhenAll(Names.Select(StopAsync));
}
