using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// The time from which no change of a source is missing. All servers share it. It only rises, unless it lies in the
/// future, where only a wrong clock can have put it.
/// </summary>
internal sealed class ChangeLogHorizon(IKeyValueStore store, ChangeSource source, TimeProvider clock)
{
    private const long ClockDifferenceMax = 5 * TimeSpan.MicrosecondsPerMinute;

    /// <summary>0 if there is no such key.</summary>
    public static long TimeIn(StoredValue? stored) =>
        stored is not null && long.TryParse(stored.Value.Span, CultureInfo.InvariantCulture, out long time) ? time : 0;

    /// <param name="time">0 leaves an existing horizon alone.</param>
    /// <param name="start">The horizon of a change log that has none yet.</param>
    public async Task<RpcStatus> RaiseAsync(long time, long start, CancellationToken cancellation)
    {
        byte[] key = ChangeKey.HorizonOf(source);
        while (true)
        {
            RpcResult<RangeReply> read = await store.RangeAsync(new RangeCommand(KeyBounds.Single(key)), cancellation);
            using RangeReply? found = read.Value;
            StoredValue? stored = found?.Values.SingleOrDefault();
            long now = ChangeKey.TimeOf(clock.GetUtcNow());
            bool isFuture = TimeIn(stored) > now + ClockDifferenceMax;
            // Changes that a wrong clock has dated ahead have happened by now.
            if (time > now + ClockDifferenceMax && !isFuture)
            {
                time = now;
            }

            if (!read.IsOK || (stored is not null && (time == 0 || (TimeIn(stored) >= time && !isFuture))))
            {
                return read.Status;
            }

            byte[] value = Encoding.ASCII.GetBytes($"{(stored is null ? Math.Max(time, start) : time)}");
            var raise = new TxnCommand
            {
                Compares = [TxnCompare.ModRevisionIs(key, stored?.ModRevision ?? default)],
                Success = [new TxnOperation.Put(new PutCommand(key, value))],
            };
            RpcResult<TxnReply> written = await store.TxnAsync(raise, cancellation);
            if (!written.IsOK || written.Value.Succeeded)
            {
                return written.Status;
            }
        }
    }
}
