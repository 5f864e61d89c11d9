using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Evaluates the comparisons, then runs one of two lists of operations. A read-only transaction without nested ones
/// does not go through the log (etcd 3.5, v3_server.go: isTxnReadonly).
/// </summary>
internal sealed class TxnHandler(ServedStore store, StoreMetrics metrics, ReadGates gates) : IUnaryHandler
{
    private readonly AdmittedWrites _admitted = new(store, gates);
    private readonly AdmittedReads _admittedReads = new(gates);

    public bool IsBrief => true;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        StoreError error = RequestValidator.CheckTxn(request.Span, store.Engine.Limits);
        if (error != StoreError.None)
        {
            return new ValueTask<RpcStatus>(ErrorStatus.Of(error));
        }

        var txn = new Store.Requests.TxnRequest(request.Span);
        if (!RequestValidator.IsReadOnly(txn))
        {
            return gates.IsWideWrite(RequestedKeyCount.Of(txn))
                ? _admitted.ProposeAsync(call, RequestKind.Txn, request, response)
                : store.ProposeAsync(call, RequestKind.Txn, request, response);
        }

        // No wait if all its ranges are serializable (etcd 3.5, v3_server.go: isTxnSerializable).
        return store.IsCurrentFor(call) || RequestValidator.IsSerializable(txn)
            ? ReadNow(call, request, response)
            : ReadLaterAsync(call, request, response);
    }

    private async ValueTask<RpcStatus> ReadLaterAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        StoreError error = await store.ReadAsync();
        return error == StoreError.None ? await ReadNow(call, request, response) : ErrorStatus.Of(error);
    }

    private ValueTask<RpcStatus> ReadNow(RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        !gates.IsWide(RequestedKeyCount.Of(new Store.Requests.TxnRequest(request.Span)))
            && TryRead(Parse(call, request.Span), ReadGates.NarrowBytesMax, response, out RpcStatus status)
            ? new ValueTask<RpcStatus>(status)
            : ReadWideAsync(call, request, response);

    private ValueTask<RpcStatus> ReadWideAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) => _admittedReads.ReadAsync(
        call,
        RequestedKeyCount.Of(new Store.Requests.TxnRequest(request.Span)),
        () => Measure(ref request),
        () => TryRead(Parse(call, request.Span), gates.ResponseBytesMax, response, out RpcStatus status)
            ? status
            : null);

    private (RpcStatus Status, ResponseSize Size) Measure(ref ReadOnlyMemory<byte> request)
    {
        try
        {
            // What was compared to measure the response need not be compared again to write it.
            request = store.Engine.Readers.CompareEarly(request);
            ResponseSize size = store.Engine.Readers.Measure(new Store.Requests.TxnRequest(request.Span));
            return (RpcStatus.OK, size);
        }
        catch (StoreException exception)
        {
            return (ErrorStatus.Of(exception.Error), ResponseSize.Nothing);
        }
    }

    private Store.Requests.TxnRequest Parse(RpcCall call, ReadOnlySpan<byte> request) =>
        new(request) { Permit = store.PermitOf(call) };

    /// <summary>False if the response exceeds the given size; nothing was written then.</summary>
    private bool TryRead(
        Store.Requests.TxnRequest txn, int bytesMax, IBufferWriter<byte> response, out RpcStatus status)
    {
        ProtoBuffer body = store.Buffers.Rent();
        body.GiveUpAbove(bytesMax);
        try
        {
            StoreError error = store.Engine.Readers.Txn(txn, body, out Revision current, out int ranges);
            status = ErrorStatus.Of(error);
            if (body.IsOverflown)
            {
                return false;
            }

            metrics.RangesServed(ranges);
            if (error == StoreError.None)
            {
                ServedStore.Respond(response, store.Header(current), body.Written);
            }
        }
        catch (StoreException exception)
        {
            status = ErrorStatus.Of(exception.Error);
        }
        finally
        {
            store.Buffers.Return(body);
        }

        return true;
    }
}
