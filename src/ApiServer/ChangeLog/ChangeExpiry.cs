using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Finds the revision up to which changes have expired, without a wall clock: one master's wrong date must not erase
/// the change log. The servers share a key that lists revisions with their ages (docs/formats/changes.md). A server
/// that has seen it unchanged for a step, by its monotonic clock, adds that time to the ages. So they are never too
/// high.
/// </summary>
internal sealed class ChangeExpiry(IKeyValueStore store, TimeSpan retention, TimeProvider time)
{
    private const int StepsPerRetention = 100;

    private Revision _seen;
    private long _seenAt;

    /// <summary>A change expires about this much too late at most, and each restart loses as much at most.</summary>
    public TimeSpan Step { get; } =
        TimeSpan.FromTicks(Math.Max(retention.Ticks / StepsPerRetention, TimeSpan.TicksPerSecond));

    /// <summary>Zero if nothing has expired.</summary>
    public Revision Expired { get; private set; }

    public async Task<RpcStatus> AdvanceAsync(CancellationToken stop)
    {
        long now = time.GetTimestamp();
        RpcResult<RangeReply> read = await store.RangeAsync(new RangeCommand(KeyBounds.Single(ChangeKey.Ages)), stop);
        using RangeReply? found = read.Value;
        if (found is null)
        {
            return read.Status;
        }

        StoredValue? stored = found.Values.SingleOrDefault();
        Revision version = stored?.ModRevision ?? default;
        TimeSpan passed = version == _seen ? time.GetElapsedTime(_seenAt, now) : TimeSpan.Zero;
        if (version != _seen)
        {
            (_seen, _seenAt) = (version, time.GetTimestamp());
        }

        List<Mark> marks = stored is null ? [] : [.. Parse(stored, (long)passed.TotalMilliseconds)];
        int expired = marks.FindLastIndex(mark => mark.Milliseconds >= retention.TotalMilliseconds);
        Expired = expired < 0 ? default : marks[expired].Revision;
        if (stored is not null && passed < Step)
        {
            return RpcStatus.OK;
        }

        return await WriteAsync([.. marks.Skip(expired), new Mark(found.Header.Revision, 0)], stop);
    }

    /// <summary>A revision that is not below the key's own is of a store from which the key was copied.</summary>
    private static IEnumerable<Mark> Parse(StoredValue stored, long addedMilliseconds)
    {
        foreach (string line in Encoding.ASCII.GetString(stored.Value.Span).Split('\n'))
        {
            if (line.Split(' ') is [var first, var second]
                && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
                && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long age)
                && revision < stored.ModRevision.Value)
            {
                yield return new Mark(new Revision(revision), age + addedMilliseconds);
            }
        }
    }

    private async Task<RpcStatus> WriteAsync(List<Mark> marks, CancellationToken stop)
    {
        string text = string.Concat(marks.Select(static mark => $"{mark.Revision} {mark.Milliseconds}\n"));
        var write = new TxnCommand
        {
            Compares = [TxnCompare.ModRevisionIs(ChangeKey.Ages, _seen)],
            Success = [new TxnOperation.Put(new PutCommand(ChangeKey.Ages, Encoding.ASCII.GetBytes(text)))],
        };
        RpcResult<TxnReply> written = await store.TxnAsync(write, stop);
        if (written.Value is { Succeeded: true } reply)
        {
            (_seen, _seenAt) = (reply.Header.Revision, time.GetTimestamp());
        }

        return written.Status;
    }

    private sealed record Mark(Revision Revision, long Milliseconds);
}
