using Keelson.Client;
using Keelson.Client.Caches;

namespace Keelson.Scheduler;

/// <summary>
/// The changes that the scheduler has not applied yet, coalesced per object: it gets only the newest state.
/// </summary>
internal sealed class ClusterChanges
{
    private readonly Lock _lock = new();
    private Dictionary<string, UnappliedChange> _changes = new(StringComparer.Ordinal);
    private Waiter<bool>? _waiting;

    /// <param name="key">A later change with the same key replaces this one.</param>
    /// <param name="apply">Applies the change to the scheduler.</param>
    /// <param name="isNew">The scheduler can learn of the object only from this change.</param>
    public void Put(string key, Action<SchedulerCore> apply, bool isNew = false)
    {
        lock (_lock)
        {
            // What happened to an object last is applied last.
            if (_changes.Remove(key, out UnappliedChange earlier))
            {
                isNew = earlier.IsNew;
            }

            _changes[key] = new UnappliedChange(apply, isNew);
            _waiting?.TrySetResult(true);
        }
    }

    /// <param name="scheduler">Receives each change.</param>
    /// <param name="failed">Called with the key of a change that failed; the others follow.</param>
    public void ApplyTo(SchedulerCore scheduler, Action<string, Exception> failed)
    {
        Dictionary<string, UnappliedChange> changes;
        lock (_lock)
        {
            if (_changes.Count == 0)
            {
                return;
            }

            changes = _changes;
            _changes = new Dictionary<string, UnappliedChange>(StringComparer.Ordinal);
        }

        foreach ((string key, UnappliedChange change) in changes)
        {
            try
            {
                change.Apply(scheduler);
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

    /// <summary>A scheduler that does not lead applies nothing, and must not keep all pods that come and go.</summary>
    private bool TryForget(string key)
    {
        lock (_lock)
        {
            return _changes.GetValueOrDefault(key).IsNew && _changes.Remove(key);
        }
    }

    private readonly record struct UnappliedChange(Action<SchedulerCore> Apply, bool IsNew);

    private sealed class Handler<T>(
        ClusterChanges changes, Func<T, string> keyOf, Action<SchedulerCore, T> put, Action<SchedulerCore, T> remove)
        : IObjectHandler<T>
        where T : KubernetesObject
    {
        // The scheduler may have seen objects of other kinds in their caches.
        public void Added(T value) => Put(value, isNew: value is Pod);

        public void Updated(T before, T after)
        {
            if (keyOf(before) != keyOf(after))
            {
                Deleted(before);
                Added(after);
            }
            else
            {
                Put(after, isNew: false);
            }
        }

        public void Deleted(T last)
        {
            if (!changes.TryForget(keyOf(last)))
            {
                changes.Put(keyOf(last), scheduler => remove(scheduler, last));
            }
        }

        private void Put(T value, bool isNew) => changes.Put(keyOf(value), scheduler => put(scheduler, value), isNew);
    }
}
