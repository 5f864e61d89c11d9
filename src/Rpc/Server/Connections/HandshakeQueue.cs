namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Begins a few TLS handshakes at a time, each behind the thread pool's other work. After a restart, thousands of
/// clients connect at once; served side by side, they would all time out and come again.
/// </summary>
/// <remarks>The newest goes first, because its client has the most patience left.</remarks>
internal sealed class HandshakeQueue(int turns)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<TaskCompletionSource> _waiting = [];
    private int _free = turns;

    /// <summary>The turn ends when the handshake first waits, so a slow client holds up nobody.</summary>
    public async Task RunAsync(Func<Task> handshake, CancellationToken timeout)
    {
        LinkedListNode<TaskCompletionSource> turn = new(new(TaskCreationOptions.RunContinuationsAsynchronously));
        if (!TryEnter(turn))
        {
            await using CancellationTokenRegistration leaving = timeout.Register(() => Abandon(turn));
            await turn.Value.Task;
        }

        Task running;
        try
        {
            await Task.Yield();
            running = handshake();
        }
        finally
        {
            Release();
        }

        await running;
    }

    private bool TryEnter(LinkedListNode<TaskCompletionSource> turn)
    {
        lock (_lock)
        {
            if (_free == 0)
            {
                _waiting.AddFirst(turn);
                return false;
            }

            _free--;
            return true;
        }
    }

    private void Abandon(LinkedListNode<TaskCompletionSource> turn)
    {
        lock (_lock)
        {
            if (turn.Value.TrySetCanceled())
            {
                _waiting.Remove(turn);
            }
        }
    }

    private void Release()
    {
        lock (_lock)
        {
            if (_waiting.First is not { } next)
            {
                _free++;
                return;
            }

            _waiting.Remove(next);
            next.Value.SetResult();
        }
    }
}
