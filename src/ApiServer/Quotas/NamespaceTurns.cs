namespace Keelson.ApiServer.Quotas;

/// <summary>
/// Lets the writes of a namespace follow one another, in the order of their arrival. Each ends by its own deadline, so
/// none waits for ever; and no more wait than the server has requests.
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
