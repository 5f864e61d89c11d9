using System.Runtime.CompilerServices;
using Keelson.Etcd;

namespace Keelson.Simulation.Watches;

/// <summary>
/// The store's watches as an API server gets them: late, in batches, interrupted, and not from compacted revisions.
/// </summary>
internal sealed class StoreLink(SeededRandom random, TimeProvider time, Func<long> newest, WatchFault fault)
{
    private int _running;

    public bool Breaks { get; set; }

    public long Compacted { get; set; }

    /// <summary>The revision at which the newest server began.</summary>
    public long ServerStart { get; set; }

    /// <summary>Passes over the history so far.</summary>
    public int Passes { get; private set; }

    public int ConcurrentPassesMax { get; private set; }

    public async IAsyncEnumerable<WatchReply> DeliverAsync(
        WatchCommand command,
        IAsyncEnumerable<WatchReply> replies,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        // Only a pass asks for frequent progress.
        int passes = command.ProgressInterval is null ? 0 : 1;
        long skipped = passes == 0 ? 0 : fault switch
        {
            WatchFault.CatchUpBeginsLate => command.Start.Value,
            WatchFault.BackfillLeavesGap => ServerStart,
            _ => 0,
        };
        Passes += passes;
        ConcurrentPassesMax = Math.Max(ConcurrentPassesMax, _running += passes);
        try
        {
            (long next, bool isCreated) = (command.Start.Value, false);
            List<WatchEvent> batch = [];
            await foreach (WatchReply reply in replies.WithCancellation(cancellation))
            {
                batch.AddRange(reply.Events.Where(change => change.Current.ModRevision.Value != skipped).Select(Alter));
                if (isCreated && reply.Header.Revision.Value < newest() && random.Below(8) > 0)
                {
                    continue;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(1 + random.Below(Breaks ? 200 : 5)), time, cancellation);
                if (next < Compacted || (Breaks && random.Below(50) == 0))
                {
                    yield return new WatchReply(reply.Header, [])
                    {
                        End = next < Compacted ? EtcdErrors.Compacted : EtcdErrors.ServerStopped,
                        CompactRevision = new(Compacted),
                    };
                    yield break;
                }

                yield return reply with { Events = batch };
                if (batch.Count > 0 && batch[^1].Current.ModRevision < reply.Header.Revision)
                {
                    yield return reply with { Events = [] };
                }

                (next, isCreated, batch) = (isCreated ? reply.Header.Revision.Value + 1 : next, true, []);
            }
        }
        finally
        {
            _running -= passes;
        }
    }

    private WatchEvent Alter(WatchEvent change) =>
        fault == WatchFault.FormerNodeNotTold && change is { IsDelete: false, Previous: not null }
            ? change with { Previous = change.Current }
            : change;
}
