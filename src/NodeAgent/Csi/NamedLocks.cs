namespace Keelson.NodeAgent.Csi;

/// <summary>A lock for each name, which exists while somebody holds it.</summary>
internal sealed class NamedLocks
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _held = new(StringComparer.Ordinal);

    /// <summary>Does the work when no other work of the name is in progress.</summary>
    public async Task RunAsync(string name, Func<Task> work, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (!TryTake(name, done.Task, out Task other))
        {
            await other.WaitAsync(cancellation);
        }

        try
        {
            await work();
        }
        finally
        {
            lock (_gate)
            {
                _held.Remove(name);
            }

            done.SetResult();
        }
    }

    private bool TryTake(string name, Task done, out Task holder)
    {
        lock (_gate)
        {
            bool isFree = _held.TryAdd(name, done);
            holder = _held[name];
            return isFree;
        }
    }
}
