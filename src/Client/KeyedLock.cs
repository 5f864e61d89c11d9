namespace Keelson.Client;

/// <summary>A lock for each key, which exists while it is held. Waiters get it in the order of their arrival.</summary>
internal sealed class KeyedLock
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<TaskCompletionSource>> _waiting = new(StringComparer.Ordinal);

    public async Task RunAsync(string key, Func<Task> work, CancellationToken cancellation)
    {
        await EnterAsync(key, cancellation);
        try
        {
            await work();
        }
        finally
        {
            Leave(key);
        }
    }

    /// <summary>Unless the wait is cancelled, the caller must <see cref="Leave"/> afterwards.</summary>
    public async Task EnterAsync(string key, CancellationToken cancellation = default)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_waiting.TryAdd(key, []))
            {
                return;
            }

            _waiting[key].Enqueue(turn);
        }

        using CancellationTokenRegistration cancelling = cancellation.Register(() => turn.TrySetCanceled(cancellation));
        await turn.Task;
    }

    public void Leave(string key)
    {
        lock (_lock)
        {
            while (_waiting[key].TryDequeue(out TaskCompletionSource? next))
            {
                if (next.TrySetResult())
                {
                    return;
                }
            }

            _waiting.Remove(key);
        }
    }
}
