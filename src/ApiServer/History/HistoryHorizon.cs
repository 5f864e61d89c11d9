using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.History;

/// <summary>The time from which no change of a source is missing. All servers share it, and it only rises.</summary>
internal static class HistoryHorizon
{
    /// <summary>0 if there is no such key.</summary>
    public static long TimeIn(StoredValue? stored) =>
        stored is not null && long.TryParse(stored.Value.Span, CultureInfo.InvariantCulture, out long time) ? time : 0;

    /// <param name="time">0 leaves an existing horizon alone.</param>
    /// <param name="start">The horizon of a history that has none yet.</param>
    public static async Task<RpcStatus> RaiseAsync(
        IKeyValueStore store, ChangeSource source, long time, long start, CancellationToken cancellation)
    {
        byte[] key = ChangeKey.HorizonOf(source);
        while (true)
        {
            RpcResult<RangeReply> read = await store.RangeAsync(new RangeCommand(KeyBounds.Single(key)), cancellation);
            using RangeReply? found = read.Value;
            StoredValue? stored = found?.Values.SingleOrDefault();
            if (!read.IsOK || (stored is not null && TimeIn(stored) >= time))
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
