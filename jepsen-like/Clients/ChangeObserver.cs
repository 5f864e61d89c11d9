using System.Collections.Concurrent;
using System.Diagnostics;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Records every change with one watch of all keys from the first revision, resumed at another member when it ends. Its
/// events show whether unanswered requests took effect.
/// </summary>
internal sealed class ChangeObserver(IReadOnlyList<MemberCalls> members)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<string, long> _revisions = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _expired = new(StringComparer.Ordinal);
    private readonly List<Call> _expiries = [];
    private long _seen = 1;

    /// <summary>Everything up to this revision was seen.</summary>
    public long Seen => Volatile.Read(ref _seen);

    public List<WatchLog> Logs { get; } = [];

    /// <summary>Lease expiries, recorded as calls made by the store itself.</summary>
    public IReadOnlyList<Call> Expiries => _expiries;

    public async Task RunAsync(CancellationToken stopping)
    {
        for (int attempt = 0; !stopping.IsCancellationRequested; attempt++)
        {
            var log = new WatchLog("\0", "\0", Seen + 1) { PreviousKeyValue = true };
            await WatchRecorder.FollowAsync(members[attempt % members.Count].Channel, log, Record, stopping);
            if (log.Items.Count > 0)
            {
                Logs.Add(log);
            }

            await Task.Delay(RetryDelay, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The revision that wrote a value; 0 if none did.</summary>
    public long RevisionOf(string value) => _revisions.GetValueOrDefault(value);

    /// <summary>When the deletion of a key with a lease was seen (Stopwatch ticks); null if it was not.</summary>
    public long? ExpiryOf(string key) => _expired.TryGetValue(key, out long at) ? at : null;

    private void Record(WatchItem item)
    {
        if (item is WatchItem.Events events)
        {
            foreach (WatchEvent change in events.Changes.Where(static change => !change.Deleted))
            {
                _revisions[change.KeyValue.Value] = change.KeyValue.ModRevision;
            }

            foreach (WatchEvent change in events.Changes.Where(IsExpiry))
            {
                _expired[change.KeyValue.Key] = Stopwatch.GetTimestamp();
                _expiries.Add(new Call(
                    0, RevisionOrder.Store, new Operation.DeleteRange(change.KeyValue.Key, ""), Invoked: 0)
                {
                    PlacedRevision = change.KeyValue.ModRevision,
                });
            }

            Volatile.Write(ref _seen, events.Changes[^1].KeyValue.ModRevision);
        }
        else if (item is WatchItem.Compacted compacted)
        {
            // Its only member was down for long, and the events that it missed have been compacted.
            Volatile.Write(ref _seen, Math.Max(Seen, compacted.CompactRevision - 1));
        }
    }

    /// <summary>No client deletes keys with leases, so such a deletion is an expiry.</summary>
    private static bool IsExpiry(WatchEvent change) =>
        change.Deleted && change.KeyValue.Key.StartsWith(LeaseHolder.KeyPrefix, StringComparison.Ordinal);
}
