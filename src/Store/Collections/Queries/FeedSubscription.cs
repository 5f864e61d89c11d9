using System.Runtime.ExceptionServices;
using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

/// <param name="Entries">Those of the item afterwards; null if it cannot be read.</param>
internal readonly record struct PlacedChange(WatchChange Change, Bytes[]? Entries);

/// <summary>
/// The changes of a <see cref="ChangeFeed"/> that one view has yet to apply, the latest for each item.
/// </summary>
internal sealed class FeedSubscription(Action<FeedSubscription> leave) : IDisposable
{
    private readonly Lock _lock = new();
    private Dictionary<Bytes, PlacedChange> _pending = [];
    private TaskCompletionSource _arrived = NewSignal();
    private Exception? _failure;
    private Revision _revision;

    /// <summary>The revision of the view's list.</summary>
    private Revision _listed;

    /// <summary>Null while every change concerns the view.</summary>
    private QueryRange? _range;

    /// <summary>The keys that the view has, once it has applied the pending changes.</summary>
    private HashSet<Bytes> _held = [];

    /// <summary>Call it before the view lists its items.</summary>
    public void Widen()
    {
        lock (_lock)
        {
            _range = null;
        }
    }

    /// <summary>Call it after that.</summary>
    /// <param name="range">Null if every change concerns the view.</param>
    /// <param name="held">The keys that it has found.</param>
    public void Narrow(Revision listed, QueryRange? range, IEnumerable<Bytes> held)
    {
        lock (_lock)
        {
            (_listed, _range, _held) = (listed, range, [.. held]);
            _pending = _pending.Where(each => Note(each.Value)).ToDictionary();
        }
    }

    public void Offer(PlacedChange[] changes, Revision revision)
    {
        lock (_lock)
        {
            _revision = revision;
            foreach (PlacedChange change in changes.Where(Note))
            {
                _pending[change.Change.KeyValue.Key] = change;
                _arrived.TrySetResult();
            }
        }
    }

    public void Fail(Exception failure)
    {
        lock (_lock)
        {
            _failure = failure;
            _arrived.TrySetResult();
        }
    }

    /// <summary>Waits for changes. With them, the view is that of the revision.</summary>
    /// <exception cref="StoreException">The feed has ended.</exception>
    public async ValueTask<(IEnumerable<PlacedChange> Changes, Revision Revision)> TakeAsync(
        CancellationToken cancellation)
    {
        while (true)
        {
            Task arrived;
            lock (_lock)
            {
                if (_pending.Count > 0)
                {
                    Dictionary<Bytes, PlacedChange> taken = _pending;
                    _pending = [];
                    return (taken.Values, _revision);
                }

                if (_failure is not null)
                {
                    ExceptionDispatchInfo.Throw(_failure);
                }

                arrived = (_arrived = NewSignal()).Task;
            }

            await arrived.WaitAsync(cancellation);
        }
    }

    public void Dispose() => leave(this);

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <returns>Whether the change concerns the view.</returns>
    private bool Note(PlacedChange change)
    {
        KeyValue item = change.Change.KeyValue;
        if (item.ModRevision <= _listed || _range is not { } range)
        {
            return item.ModRevision > _listed;
        }

        if (change.Entries is null || Array.Exists(change.Entries, range.Contains))
        {
            _held.Add(item.Key);
            return true;
        }

        return _held.Remove(item.Key);
    }
}
