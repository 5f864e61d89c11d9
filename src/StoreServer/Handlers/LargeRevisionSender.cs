using Keelson.Base.Codec;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Watch;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Sends the events of a revision that was too large for the watch's queue. They are read twice: a gRPC message begins
/// with its size, and a fragment says whether it is the last.
/// </summary>
internal sealed class LargeRevisionSender(
    ServedStore store, ReadGates gates, WatchSubscription subscription, RpcCall call)
{
    private const int WindowDivisor = 6;

    /// <summary>False when the call is over.</summary>
    /// <exception cref="Store.StoreException">
    /// The store has stopped, or the client has paused for too long.
    /// </exception>
    public async Task<bool> SendAsync(
        WatchItem.LargeRevision item, IMessageWriter responses, CancellationToken cancellation)
    {
        using HistoryRead? read = subscription.BeginRead(item);
        if (read is null)
        {
            return true;
        }

        RevisionEvents measured = read.Open(item);
        await gates.InTurnsAsync(read.StepsOf(measured), call.Peer, cancellation).CountAsync(cancellation);
        long bytes = measured.Bytes;
        using var window = new GrowingShare(gates.Responses);
        var head = new WatchHead(store.Header(item.HeaderRevision), item.WatchId);
        if (item.Watcher.Fragment)
        {
            store.Metrics.EventsSent(measured.Count);
            return await SendFragmentsAsync(head, ReadParts(), bytes, responses);
        }

        var message = new LongMessage(responses.Begin(), gates);
        long wholeBytes = message.IsStreamed || bytes > message.BytesMax ? 0 : bytes;
        using IDisposable memory = await gates.EnterPatientlyAsync(wholeBytes, cancellation);
        var start = new ArrayBufferWriter<byte>();
        head.Write(start);
        if (!message.TryBegin(start.WrittenSpan, bytes))
        {
            subscription.EndAsTooLarge(item, "one message, and the watch takes no fragments");
            return true;
        }

        await message.WriteAsync(ReadParts(), cancellation);
        store.Metrics.EventsSent(measured.Count);
        return await responses.SendAsync();

        // Reading ahead only saves time, so it takes a part of the memory that is free and never waits for any.
        IAsyncEnumerable<ProtoBuffer> ReadParts()
        {
            long free = item.Watcher.Group.Range.PreviousKeyValue ? gates.Responses.Free / WindowDivisor : 0;
            long windowBytes = Math.Clamp(free, 0, Math.Min(bytes, RevisionEvents.WindowBytesMax));
            window.Set(2 * windowBytes);
            return gates.InTurnsAsync(read.PartsOf(read.Open(item, windowBytes).Read), call.Peer, cancellation);
        }
    }

    private static async Task<bool> SendFragmentsAsync(
        WatchHead head, IAsyncEnumerable<ProtoBuffer> parts, long bytesLeft, IMessageWriter responses)
    {
        await foreach (ProtoBuffer part in parts)
        {
            if (part.Length == 0)
            {
                continue;
            }

            bytesLeft -= part.Length;
            IBufferWriter<byte> response = responses.Begin();
            (head with { Fragment = bytesLeft > 0 }).Write(response);
            response.Write(part.Written);
            part.Release();
            if (!await responses.SendAsync())
            {
                return false;
            }
        }

        Invariant.Require(bytesLeft == 0);
        return true;
    }
}
