namespace Keelson.ApiServer.Quotas;

/// <summary>
/// Serializes the writes of a namespace, in the order of their arrival. Each write has its own deadline, so none waits
/// for ever, and the queue is bounded by the server's limit of requests.
/// </summary>
internal sealed class NamespaceTurns
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<TaskCompletionSource>> _waiting = new(StringComparer.Ordinal);

    /// <summary>The caller must <see cref="Leave"/> afterwards.</summary>
    public Task EnterAsync(string space)
    {
        lock (_lock)
        {
            if (!_waiting.TryGetValue(space, out Queue<TaskCompletionSource>? queue))
            {
                _waiting[space] = [];
                return Task.CompletedTask;
            }

            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            queue.Enqueue(turn);
            return turn.Task;
        }
    }

    public void Leave(string space)
    {
        lock (_lock)
        {
            if (_waiting[space].TryDequeue(out TaskCompletionSource? next))
            {
                next.SetResult();
            }
            else
            {
                _waiting.Remove(space);
            }
        }
    }
}
