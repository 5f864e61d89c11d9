namespace Keelson.ApiServer.Quotas;

/// <summary>
/// Serializes the writes of a namespace, in the order of their arrival. Each write has its own deadline, so none waits
/// for ever, and the queue is bounded by the server's limit of requests.
/// </summary>
internal sealed class NamespaceLocks
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<TaskCompletionSource>> _waiting = new(StringComparer.Ordinal);

    /// <summary>The caller must <see cref="Leave"/> afterwards.</summary>
    public Task EnterAsync(string ns)
    {
        lock (_lock)
        {
            if (!_waiting.TryGetValue(ns, out Queue<TaskCompletionSource>? queue))
            {
                _waiting[ns] = [];
                return Task.CompletedTask;
            }

            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            queue.Enqueue(turn);
            return turn.Task;
        }
    }

    public void Leave(string ns)
    {
        lock (_lock)
        {
            if (_waiting[ns].TryDequeue(out TaskCompletionSource? next))
            {
                next.SetResult();
            }
            else
            {
                _waiting.Remove(ns);
            }
        }
    }
}
