using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>Reads a watch with a timeout, so that the caller can do other work in between.</summary>
internal sealed class WatchReader : IAsyncDisposable
{
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end;
    private readonly IAsyncEnumerator<WatchReply> _replies;
    private Task<bool>? _next;

    public WatchReader(
        IKeyValueStore store, WatchCommand command, TimeProvider time, CancellationToken cancellationToken)
    {
        _time = time;
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _replies = store.WatchAsync(command, _end.Token).GetAsyncEnumerator(_end.Token);
    }

    /// <summary>The next reply; null if there is none within <paramref name="timeout"/>.</summary>
    public async ValueTask<WatchReply?> TryReadAsync(TimeSpan timeout)
    {
        _next ??= _replies.MoveNextAsync().AsTask();
        if (!_next.IsCompleted)
        {
            using var delay = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
            await Task.WhenAny(_next, Task.Delay(timeout, _time, delay.Token));
            await delay.CancelAsync();
            _end.Token.ThrowIfCancellationRequested();
        }

        if (!_next.IsCompleted)
        {
            return null;
        }

        bool isOpen = await _next;
        _next = null;
        return isOpen ? _replies.Current : new WatchReply(default, []) { End = EtcdErrors.WatchCanceled };
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        try
        {
            // A sequence cannot be disposed of while it computes its next element.
            _ = _next is not null && await _next;
        }
        catch (OperationCanceledException)
        {
            // The reader has cancelled its own watch.
        }

        await _replies.DisposeAsync();
        _end.Dispose();
    }
}
