using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.WatchCache;

/// <summary>One watch's share of a pass over the store's revision history.</summary>
internal sealed class CatchUpRequest(WatchScope scope, Revision after)
{
    private readonly TaskCompletionSource<StatusError?> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _bytes;

    public WatchScope Scope => scope;

    /// <summary>With <see cref="Events"/>, the watch has every event of its scope up to this revision.</summary>
    public Revision Position { get; private set; } = after;

    public List<StoreEvent> Events { get; } = [];

    /// <summary>Completes with null, or with the reason why the watch cannot continue.</summary>
    public Task<StatusError?> Done => _done.Task;

    public void Add(StoreEvent storeEvent)
    {
        if (Done.IsCompleted || storeEvent.Revision <= Position)
        {
            return;
        }

        Events.Add(storeEvent);
        _bytes += storeEvent.Bytes;
    }

    /// <summary>Every event up to this revision was added. Ends the request once it has enough to send.</summary>
    public void Advance(Revision revision)
    {
        if (revision > Position)
        {
            Position = revision;
        }

        if (_bytes > (scope.IsNarrow ? EventRing.PieceBytesMax : 0))
        {
            Complete(null);
        }
    }

    public void Complete(StatusError? error) => _done.TrySetResult(error);

    public void Fail(Exception exception) => _done.TrySetException(exception);
}
