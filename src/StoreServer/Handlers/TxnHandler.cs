using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Engine;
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
    private readonly AdmittedReads _admittedReads = new(store, gates);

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
            return ClientGate.FindWriteRefusal(store, call) is { } refusal
                ? new ValueTask<RpcStatus>(refusal)
                : Write(call, request, response);
        }

        // No wait if all its ranges are serializable (etcd 3.5, v3_server.go: isTxnSerializable).
        return store.IsCurrentFor(call) || RequestValidator.IsSerializable(txn)
            ? ReadNow(call, request, response)
            : ReadLaterAsync(call, request, response);
    }

    private ValueTask<RpcStatus> Write(RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        gates.IsWideWrite(RequestedKeyCount.Of(new Store.Requests.TxnRequest(request.Span)))
            ? _admitted.ProposeAsync(call, RequestKind.Txn, request, response)
            : store.ProposeAsync(call, RequestKind.Txn, request, response);

    private async ValueTask<RpcStatus> ReadLaterAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        StoreError error = await store.ReadAsync();
        return error == StoreError.None ? await ReadNow(call, request, response) : ErrorStatus.Of(error);
    }

    private ValueTask<RpcStatus> ReadNow(RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        var txn = new Store.Requests.TxnRequest(request.Span) { Permit = store.PermitOf(call) };
        long keys = RequestedKeyCount.Of(txn);
        return !gates.IsWide(keys) && TryRead(txn, response, out RpcStatus status)
            ? new ValueTask<RpcStatus>(status)
            : _admittedReads.ReadAsync(call, keys, new WideTxn(store, call, request), response);
    }

    /// <summary>False if the response is large; nothing was written then.</summary>
    private bool TryRead(Store.Requests.TxnRequest txn, IBufferWriter<byte> response, out RpcStatus status)
    {
        ProtoBuffer body = store.Buffers.Rent();
        body.GiveUpAbove(ReadGates.NarrowBytesMax);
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

    private sealed class WideTxn(ServedStore store, RpcCall call, ReadOnlyMemory<byte> request) : IWideRead
    {
        public bool IsTxn => true;

        public StoreError Measure(StoreEngine engine, out ResponseSize size)
        {
            // What was compared to measure the response need not be compared again to write it.
            request = engine.Readers.CompareEarly(request);
            size = engine.Readers.Measure(new Store.Requests.TxnRequest(request.Span));
            return StoreError.None;
        }

        public StoreError Read(StoreEngine engine, ProtoBuffer body, out Revision current)
        {
            var txn = new Store.Requests.TxnRequest(request.Span) { Permit = store.PermitOf(call) };
            StoreError error = engine.Readers.Txn(txn, body, out current, out int ranges);
            store.Metrics.RangesServed(ranges);
            return error;
        }
    }
}
