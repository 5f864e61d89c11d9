using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Reads that may have large responses. Each is measured, waits for memory for its response, and then waits for a slot
/// to run in. The largest are only outlined in that memory.
/// </summary>
internal sealed class AdmittedReads(ServedStore store, ReadGates gates)
{
    /// <param name="keys">How many keys the read visits, as far as is known.</param>
    public async ValueTask<RpcStatus> ReadAsync(RpcCall call, long keys, IWideRead read, IBufferWriter<byte> response)
    {
        // Not on the thread of the connection, whose other calls would wait.
        await Task.Yield();
        // A client that has given up retries, so this read would be wasted.
        call.CancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await TryReadAsync(call, keys, read, response) ?? store.Errors.Refuse(call, TooLarge());
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
        catch (OutOfMemoryException)
        {
            // A small heap may have no room for one large array, which harms nothing else.
            return store.Errors.Refuse(call, TooLarge());
        }
    }

    /// <summary>Null if the response is too large for the memory.</summary>
    private async ValueTask<RpcStatus?> TryReadAsync(
        RpcCall call, long keys, IWideRead read, IBufferWriter<byte> response)
    {
        (RpcStatus status, ResponseSize size) = await MeasureAsync(call, keys, read);
        if (!status.IsOK)
        {
            return status;
        }

        if (size.IsTooLarge)
        {
            return store.Errors.Refuse(call, RpcStatus.MessageTooLarge(size.Bytes));
        }

        using IDisposable? memory = await gates.EnterWideAsync(size, response, call.CancellationToken);
        using IDisposable? turn = memory is null
            ? null
            : await gates.EnterLongAsync(call.Peer, keys, call.CancellationToken, read.ReturnsOneKey);
        call.CancellationToken.ThrowIfCancellationRequested();
        if (turn is null)
        {
            return EtcdErrors.TooManyRequests;
        }

        if (size.Bytes < gates.OutlinedBytesMin && ReadWhole(call, read, response) is { } whole)
        {
            return whole;
        }

        using var outlined = new OutlinedResponse(store, gates, response) { IsTxn = read.IsTxn };
        StoreError error = read.Read(outlined.Engine, outlined.Outline, out Revision current);
        turn.Dispose();
        return error == StoreError.None
            ? await outlined.SendAsync(call, store.Header(current), memory!)
            : ErrorStatus.Of(error);
    }

    /// <summary>Null, with nothing written, if the read needs more memory than was measured.</summary>
    private RpcStatus? ReadWhole(RpcCall call, IWideRead read, IBufferWriter<byte> response)
    {
        ProtoBuffer body = store.Buffers.Rent();
        body.GiveUpAbove(gates.ResponseBytesMax);
        try
        {
            StoreError error = read.Read(store.Engine, body, out Revision current);
            if (body.IsOverflown)
            {
                return null;
            }

            if (error == StoreError.None)
            {
                store.RespondToRead(call, response, current, body);
            }

            return ErrorStatus.Of(error);
        }
        finally
        {
            store.Buffers.Return(body);
        }
    }

    private RpcStatus TooLarge() => new(
        StatusCode.ResourceExhausted,
        "the range is too large for this member's memory or for one message: read it in pages, with a limit, "
        + $"at one revision such as {store.Engine.State.Revision}");

    private async ValueTask<(RpcStatus Status, ResponseSize Size)> MeasureAsync(RpcCall call, long keys, IWideRead read)
    {
        using IDisposable? turn =
            await gates.EnterLongAsync(call.Peer, keys, call.CancellationToken, read.ReturnsOneKey);
        return turn is null
            ? (EtcdErrors.TooManyRequests, ResponseSize.Nothing)
            : (ErrorStatus.Of(read.Measure(store.Engine, out ResponseSize size)), size);
    }
}
