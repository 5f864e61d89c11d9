using System.Diagnostics;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;

namespace Keelson.Store.Locks;

/// <summary>Follows the key of a held lock, which somebody may delete or overwrite while its lease lives on.</summary>
internal sealed class LockWatch(IKeelsonStore store, Bytes key, Revision created)
{
    /// <summary>Most locks are released before this, and then cost no watch.</summary>
    private static readonly TimeSpan StartDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the key is gone.</summary>
    /// <param name="held">A revision at which the lock was held.</param>
    /// <exception cref="OperationCanceledException">The lock was released.</exception>
    public async Task WaitAsync(Revision held, CancellationToken released)
    {
        // The watch outlasts the call that took the lock, and would extend its trace for ever.
        Activity.Current = null;
        await Task.Delay(StartDelay, released);
        for (Revision? from = held; !await IsGoneAsync(from, released); from = null)
        {
            await Task.Delay(RetryDelays.AfterFailure, released);
        }
    }

    private async Task<bool> IsGoneAsync(Revision? held, CancellationToken released)
    {
        try
        {
            if (held is null)
            {
                RangeResult now = await LatestReads.RangeAsync(store, KeyRange.Single(key), new StoreCaller(released));
                if (!now.KeyValues.Any(IsHeld))
                {
                    return true;
                }

                held = now.Revision;
            }

            return await store.WatchAsync(KeyRange.Single(key), held.Value.Next(), cancellation: released)
                .AnyAsync(batch => !batch.Changes.All(change => IsHeld(change.KeyValue)), released);
        }
        catch (Exception) when (!released.IsCancellationRequested)
        {
            // The revision was compacted, the store is unavailable, or a program's own store has no watches. The key
            // is read again, and the lease reports an outage that lasts.
            return false;
        }
    }

    private bool IsHeld(KeyValue found) => found.CreateRevision == created && LockQueue.IsCandidate(found);
}
