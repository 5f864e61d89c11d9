using System.Diagnostics.CodeAnalysis;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;

namespace Keelson.Store.Indexes;

/// <summary>
/// Tells which keys of a range have changed between two revisions. Where the store's memory does not have that, a watch
/// finds out, and goes on for the next question. One caller at a time, whose revisions rise.
/// </summary>
internal sealed class ChangedKeys(IKeelsonStore store, KeyRange keys)
{
    private const int KeysMax = 100_000;

    /// <summary>A watch ends this long after the last question, so nobody has to dispose anything.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(1);

    /// <summary>A watch that is behind ignores a request for its progress, so the request is repeated.</summary>
    private static readonly ExponentialBackoff Requests = new(RetryDelays.UntilThreadActs, RetryDelays.AfterFailure);

    private volatile Recording? _recording;

    /// <summary>
    /// Whether the store's history is known to go on from a revision that the caller has seen. Servers may have been
    /// restored whenever no watch was connected to them.
    /// </summary>
    public bool GoesOnFrom(Revision seen) => store is KeyValueStore || _recording?.TryResume(seen) == true;

    /// <summary>Whether the history is still followed. Any caller may ask at any time.</summary>
    public bool IsFollowing() => store is KeyValueStore || _recording?.TryProlong() == true;

    /// <summary>Begins a watch if none runs, so that the next question need not begin at an earlier revision.</summary>
    public void FollowFrom(Revision seen)
    {
        if (!IsFollowing())
        {
            Begin(seen);
        }
    }

    /// <summary>It may name keys that have changed later, too.</summary>
    /// <returns>Null if the store does not say: its history is compacted, or the keys are too many.</returns>
    public async ValueTask<IReadOnlyCollection<Bytes>?> ListAsync(
        Revision after, Revision through, CancellationToken cancellation)
    {
        if (after.Value == 0)
        {
            // All keys are quicker to read than all history.
            return null;
        }

        if (after >= through)
        {
            return [];
        }

        if (store is KeyValueStore own && own.FindRecentChanges(keys, after, through) is { } recent)
        {
            return recent;
        }

        Recording recording = _recording is { } running && running.TryResume(after) ? running : Begin(after);
        return await recording.ListAsync(through, cancellation);
    }

    public void Stop() => _recording?.Stop();

    private Recording Begin(Revision after)
    {
        Stop();
        Recording recording = _recording = new Recording(after);
        _ = recording.RunAsync(store, keys);
        return recording;
    }

    /// <summary>One watch, and the keys that it has seen since <paramref name="start"/>.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "The source ends by its timer, and is used afterwards.")]
    private sealed class Recording(Revision start)
    {
        private readonly Lock _lock = new();
        private readonly CancellationTokenSource _stop = new(IdleMax);
        private readonly ProgressAsker _progress = new();
        private readonly Dictionary<Bytes, Revision> _changed = [];
        private TaskCompletionSource _moved = NewSignal();
        private Revision _start = start;
        private Revision _covered = start;
        private bool _hasEnded;

        /// <summary>The last request for progress had no response, as through etcd's proxy.</summary>
        private bool _isMute;

        public void Stop() => _stop.Cancel();

        /// <summary>False if the watch has ended.</summary>
        public bool TryProlong()
        {
            _stop.CancelAfter(IdleMax);
            return !Volatile.Read(ref _hasEnded) && !_stop.IsCancellationRequested;
        }

        /// <summary>Forgets the changes up to a revision. False if it does not have all later ones.</summary>
        public bool TryResume(Revision after)
        {
            lock (_lock)
            {
                if (!TryProlong() || after < _start)
                {
                    return false;
                }

                _start = after;
                foreach ((Bytes key, Revision changed) in _changed)
                {
                    if (changed <= after)
                    {
                        _changed.Remove(key);
                    }
                }

                return true;
            }
        }

        public async Task RunAsync(IKeelsonStore store, KeyRange keys)
        {
            // Whatever ends the watch, the caller reads the keys instead, and meets a lasting error there.
            await RecordAsync(store, keys).IgnoreFailure();
            lock (_lock)
            {
                _hasEnded = true;
                _moved.SetResult();
            }
        }

        public async ValueTask<IReadOnlyCollection<Bytes>?> ListAsync(Revision through, CancellationToken cancellation)
        {
            for (TimeSpan patience = Requests.After(default); ;)
            {
                Task moved;
                lock (_lock)
                {
                    if (_covered >= through || _hasEnded)
                    {
                        return _covered >= through ? [.. _changed.Keys] : null;
                    }

                    moved = _moved.Task;
                }

                _progress.Request();
                // A timeout shows below, as a signal that has not come.
                await moved.WaitAsync(_isMute ? RetryDelays.UntilThreadActs : patience, cancellation).IgnoreFailure();
                cancellation.ThrowIfCancellationRequested();
                if (moved.IsCompleted)
                {
                    continue;
                }

                if (_isMute || patience >= RetryDelays.UntilOthersAct)
                {
                    _isMute = true;
                    return null;
                }

                patience = Requests.After(patience);
            }
        }

        private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

        private async Task RecordAsync(IKeelsonStore store, KeyRange keys)
        {
            var options = new WatchChangesOptions { Progress = _progress };
            Revision first = _covered.Next();
            await foreach (WatchBatch batch in store.WatchAsync(keys, first, options, cancellation: _stop.Token))
            {
                lock (_lock)
                {
                    foreach (WatchChange change in batch.Changes)
                    {
                        _changed[change.KeyValue.Key] = change.KeyValue.ModRevision;
                    }

                    _covered = batch.Revision;
                    _isMute &= batch.Changes.Count > 0;
                    _moved.SetResult();
                    _moved = NewSignal();
                    if (_changed.Count > KeysMax)
                    {
                        return;
                    }
                }
            }
        }
    }
}
