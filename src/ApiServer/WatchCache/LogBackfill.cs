using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Extends a log into the time before the watch cache began. After a restart, every watch resumes from there, and they
/// come over a minute or more; the revision history is read for the first few and kept for all the others.
/// </summary>
internal sealed class LogBackfill(ObjectStorage storage, SelectorIndex index, EventLog log, EventWindow window)
{
    private readonly Lock _lock = new();
    private Task _reading = Task.CompletedTask;

    /// <summary>The revision history after this revision and after earlier ones could not be read.</summary>
    private long _failedAt;

    /// <summary>The revision at which the watch cache began.</summary>
    private long _began;

    private bool _goesFurther = true;

    /// <summary>After the task, the watch tries the log again. Null if the log will never reach back so far.</summary>
    /// <param name="stopping">Ends with the server: a pass outlives the watch that began it.</param>
    public Task? ReachBack(Revision after, CancellationToken stopping)
    {
        lock (_lock)
        {
            return log.HasDropped || after.Value <= Volatile.Read(ref _failedAt) ? null
                : _reading.IsCompleted ? _reading = ReadAsync(after, log.CompleteAfter, stopping)
                : _reading;
        }
    }

    private async Task ReadAsync(Revision after, Revision end, CancellationToken stopping)
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        // A pass reads the changes of all kinds, so it goes twice as far back, for the watches that come next.
        _began = Math.Max(_began, end.Value);
        long further = Math.Max((2 * after.Value) - _began, _failedAt + 2);
        Revision first = _goesFurther ? new(Math.Min(further, after.Value)) : after;
        if (after < end && await TryPrependAsync(first, end, stopping) is { } failedAt)
        {
            // Only a compaction tells how far the next pass can go.
            _goesFurther &= failedAt > first.Value;
            Volatile.Write(ref _failedAt, Math.Max(first.Value, failedAt));
        }
    }

    /// <returns>Null on success; else a revision after which the revision history is known to be incomplete, or
    /// 0.</returns>
    private async Task<long?> TryPrependAsync(Revision after, Revision end, CancellationToken stopping)
    {
        var earlier = new EventLog(index, after);
        await foreach (var (batch, reached) in RevisionHistoryPass.ReadAsync(storage, index.Prefix, after, stopping))
        {
            if (batch.End is not null)
            {
                // The events of the compacted revision itself are still there.
                return Math.Max(0, batch.CompactRevision.Value - 2);
            }

            Add(earlier, batch, end);
            if (reached >= end)
            {
                log.Prepend(earlier, end);
                window.Add(earlier.Bytes);
                return null;
            }
        }

        return 0;
    }

    private void Add(EventLog earlier, WatchReply batch, Revision end)
    {
        foreach (WatchEvent change in batch.Events.TakeWhile(change => change.Current.ModRevision <= end))
        {
            earlier.Add(StoreEvent.CopyOf(change, earlier).DecryptNow(storage.Transformer));
        }

        earlier.Drop(earlier.Bytes - (window.BytesMax / 2));
    }
}
