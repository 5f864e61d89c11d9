using Keelson.Client;
using Keelson.Client.Caches;

namespace Keelson.Scheduler;

/// <summary>
/// The changes that the scheduler has not applied yet, coalesced per object: it gets only the newest state.
/// </summary>
internal sealed class ClusterChanges
{
    private readonly Lock _lock = new();
    private Dictionary<string, Action<SchedulerCore>> _changes = new(StringComparer.Ordinal);
    private Waiter<bool>? _waiting;

    /// <summary>
    /// The keys whose changes concern only one object that was created since the scheduler last ran, with its uid.
    /// Null while the scheduler runs.
    /// </summary>
    private Dictionary<string, string>? _unseen = [];

    /// <summary>
    /// A scheduler that does not lead applies nothing, so it forgets the objects that come and go meanwhile. One that
    /// runs may have seen them in their caches.
    /// </summary>
    public void SetRunning(bool isRunning)
    {
        lock (_lock)
        {
            _unseen = isRunning ? null : [];
        }
    }

    /// <param name="key">A later change with the same key replaces this one.</param>
    /// <param name="apply">Applies the change to the scheduler.</param>
    public void Put(string key, Action<SchedulerCore> apply)
    {
        lock (_lock)
        {
            // What happened to an object last is applied last.
            _changes.Remove(key);
            _changes[key] = apply;
            _waiting?.TrySetResult(true);
        }
    }

    /// <param name="scheduler">Receives each change.</param>
    /// <param name="failed">Called with the key of a change that failed; the others follow.</param>
    public void ApplyTo(SchedulerCore scheduler, Action<string, Exception> failed)
    {
        Dictionary<string, Action<SchedulerCore>> changes;
        lock (_lock)
        {
            if (_changes.Count == 0)
            {
                return;
            }

            changes = _changes;
            _changes = new Dictionary<string, Action<SchedulerCore>>(StringComparer.Ordinal);
        }

        foreach ((string key, Action<SchedulerCore> apply) in changes)
        {
            try
            {
                apply(scheduler);
            }
            catch (Exception failure)
            {
                failed(key, failure);
            }
        }
    }

    /// <summary>Waits for a change or the timeout; null means no timeout.</summary>
    public async Task WaitAsync(TimeSpan? timeout, TimeProvider time, CancellationToken cancellation)
    {
        var waiter = new Waiter<bool>();
        lock (_lock)
        {
            if (_changes.Count > 0)
            {
                return;
            }

            _waiting = waiter;
        }

        await waiter.WaitAsync(otherwise: false, timeout ?? Timeout.InfiniteTimeSpan, time, cancellation);
    }

    /// <summary>A handler that reports changes of one kind.</summary>
    /// <param name="keyOf">Unique among all kinds.</param>
    /// <param name="put">Called with the newest state.</param>
    /// <param name="remove">Called with the last state.</param>
    public IObjectHandler<T> HandlerOf<T>(
        Func<T, string> keyOf, Action<SchedulerCore, T> put, Action<SchedulerCore, T> remove)
        where T : KubernetesObject => new Handler<T>(this, keyOf, put, remove);

    private void Put(string key, WatchEventType type, string uid, Action<SchedulerCore> apply)
    {
        lock (_lock)
        {
            bool isUnseen = _unseen is not null && (_unseen.Remove(key, out string? only)
                ? only == uid
                : type == WatchEventType.Added && !_changes.ContainsKey(key));
            if (isUnseen && type == WatchEventType.Deleted)
            {
                _changes.Remove(key);
                return;
            }

            if (isUnseen)
            {
                _unseen!.Add(key, uid);
            }

            Put(key, apply);
        }
    }

    private sealed class Handler<T>(
        ClusterChanges changes, Func<T, string> keyOf, Action<SchedulerCore, T> put, Action<SchedulerCore, T> remove)
        : IObjectHandler<T>
        where T : KubernetesObject
    {
        public void Added(T value) => Put(WatchEventType.Added, value, put);

        public void Updated(T before, T after)
        {
            if (keyOf(before) == keyOf(after))
            {
                Put(WatchEventType.Modified, after, put);
                return;
            }

            Deleted(before);
            Added(after);
        }

        public void Deleted(T last) => Put(WatchEventType.Deleted, last, remove);

        private void Put(WatchEventType type, T value, Action<SchedulerCore, T> apply) =>
            changes.Put(keyOf(value), type, value.Metadata.Uid, scheduler => apply(scheduler, value));
    }
}
