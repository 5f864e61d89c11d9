namespace Keelson.NodeAgent.Csi;

/// <summary>Background work that ends by itself. For each name, only the latest goes on.</summary>
internal sealed class NamedTasks
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Task, (string Name, CancellationTokenSource Stop)> _running = [];

    /// <summary>Completes when the work has ended or was cancelled.</summary>
    public async Task ReplaceAsync(string name, Func<CancellationToken, Task> work)
    {
        using var stop = new CancellationTokenSource();
        Task task;
        lock (_gate)
        {
            Cancel(other => other == name);
            _running[task = RunAsync(work, stop.Token)] = (name, stop);
        }

        try
        {
            await task;
        }
        finally
        {
            lock (_gate)
            {
                _running.Remove(task);
            }
        }
    }

    /// <summary>Completes when all work that runs now has ended.</summary>
    public Task WaitAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_running.Keys);
        }
    }

    public Task StopAllAsync()
    {
        lock (_gate)
        {
            Cancel(static _ => true);
            return WaitAsync();
        }
    }

    private static async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        // Leave the caller's lock.
        await Task.Yield();
        try
        {
            await work(stop);
        }
        catch (OperationCanceledException)
        {
            // The task was replaced, or the agent stops.
        }
    }

    private void Cancel(Func<string, bool> matches) =>
        _running.Values.Where(entry => matches(entry.Name)).ToList()
            .ForEach(static entry => _ = entry.Stop.CancelAsync());
}
