using System.Runtime.ExceptionServices;

namespace Keelson.Store;

/// <summary>
/// A collection or a query's result in memory, which follows the store a moment behind. While the store is unavailable,
/// the view keeps what it has. It is thread-safe.
/// </summary>
public sealed class LiveView<T> : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile CollectionState<T>? _current;
    private volatile ExceptionDispatchInfo? _failure;

    private LiveView(Func<CancellationToken, IAsyncEnumerable<CollectionState<T>>> watch)
    {
        _ = FollowAsync(watch(_stopping.Token));
    }

    /// <summary>The newest state that has arrived.</summary>
    /// <exception cref="StoreException">The view no longer follows: the store has stopped, or refuses it.</exception>
    /// <exception cref="ObjectDisposedException">The view was disposed.</exception>
    public CollectionState<T> Current
    {
        get
        {
            ObjectDisposedException.ThrowIf(_stopping.IsCancellationRequested, this);
            _failure?.Throw();
            return _current!;
        }
    }

    /// <summary>Stops following the store.</summary>
    public ValueTask DisposeAsync()
    {
        // The watch ends on a thread of the pool, and the program may block all of those on this call.
        _stopping.Cancel();
        return default;
    }

    internal static async ValueTask<LiveView<T>> OpenAsync(
        Func<CancellationToken, IAsyncEnumerable<CollectionState<T>>> watch, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var view = new LiveView<T>(watch);
        try
        {
            await view._opened.Task.WaitAsync(cancellation);
            view._failure?.Throw();
            return view;
        }
        catch
        {
            await view.DisposeAsync();
            throw;
        }
    }

    private async Task FollowAsync(IAsyncEnumerable<CollectionState<T>> states)
    {
        try
        {
            await foreach (CollectionState<T> state in states)
            {
                _current = state;
                _opened.TrySetResult();
            }
        }
        catch (Exception exception)
        {
            _failure = ExceptionDispatchInfo.Capture(exception);
            _opened.TrySetResult();
        }
    }
}
