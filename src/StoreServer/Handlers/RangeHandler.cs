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

/// <summary>Reads keys from this member's published root. A serializable read does not wait for the leader.</summary>
internal sealed class RangeHandler(ServedStore store, StoreMetrics metrics, ReadGates gates) : IUnaryHandler
{
    private readonly AdmittedReads _admitted = new(store, gates);

    public bool IsBrief => true;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        if (!Store.Requests.RangeRequest.TryParse(request.Span, out Store.Requests.RangeRequest range))
        {
            return new ValueTask<RpcStatus>(RpcStatus.MalformedRequest);
        }

        StoreError error = Store.Requests.RequestValidator.CheckRange(range);
        if (error != StoreError.None)
        {
            return new ValueTask<RpcStatus>(ErrorStatus.Of(error));
        }

        range.Permit = store.PermitOf(call);
        if (!range.Serializable && store.Cluster.IsLearner)
        {
            return new ValueTask<RpcStatus>(LearnerRefusal.Of(call));
        }

        return !range.Serializable && !store.IsCurrentFor(call)
            ? ReadLaterAsync(call, request, response, isOneKey: range.RangeEnd.IsEmpty)
            : ReadNow(call, range, request, response);
    }

    private async ValueTask<RpcStatus> ReadLaterAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response, bool isOneKey)
    {
        StoreError error = await store.Replica.ReadAsync(isBrief: isOneKey && call.OnlyAnswers);
        return error != StoreError.None
            ? ErrorStatus.Of(error)
            : await ReadNow(call, Parse(store, call, request.Span), request, response);
    }

    private ValueTask<RpcStatus> ReadNow(
        RpcCall call,
        scoped in Store.Requests.RangeRequest range,
        ReadOnlyMemory<byte> request,
        IBufferWriter<byte> response)
    {
        long keys = CountKeys(range);
        return !gates.IsWide(keys) && TryRead(call, range, response, out RpcStatus status)
            ? new ValueTask<RpcStatus>(status)
            : _admitted.ReadAsync(call, keys, new WideRange(store, call, request), response);
    }

    /// <summary>Counts the keys of a list without a limit, since most such lists are short anyway.</summary>
    private long CountKeys(scoped in Store.Requests.RangeRequest range)
    {
        long keys = RequestedKeyCount.Of(range);
        try
        {
            return keys < RequestedKeyCount.All ? keys : store.Engine.Readers.CountEntries(range);
        }
        catch (StoreException)
        {
            // The store has stopped, which the read itself will report.
            return keys;
        }
    }

    private static Store.Requests.RangeRequest Parse(ServedStore store, RpcCall call, ReadOnlySpan<byte> request)
    {
        var range = Store.Requests.RangeRequest.Parse(request);
        range.Permit = store.PermitOf(call);
        return range;
    }

    /// <summary>False if the response is large; nothing was written then.</summary>
    private bool TryRead(
        RpcCall call, scoped in Store.Requests.RangeRequest range, IBufferWriter<byte> response, out RpcStatus status)
    {
        ProtoBuffer body = store.Buffers.Rent();
        body.GiveUpAbove(ReadGates.NarrowBytesMax);
        try
        {
            StoreError error = store.Engine.Range(range, body, out Revision current);
            status = ErrorStatus.Of(error);
            if (body.IsOverflown)
            {
                return false;
            }

            if (error == StoreError.None)
            {
                store.RespondToRead(call, response, current, body);
            }

            metrics.RangesServed(1);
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

    private sealed class WideRange(ServedStore store, RpcCall call, ReadOnlyMemory<byte> request) : IWideRead
    {
        public bool IsTxn => false;

        public bool ReturnsOneKey => Store.Requests.RangeRequest.Parse(request.Span).Limit == 1;

        public StoreError Measure(StoreEngine engine, out ResponseSize size) =>
            engine.Readers.Measure(Store.Requests.RangeRequest.Parse(request.Span), out size);

        public StoreError Read(StoreEngine engine, ProtoBuffer body, out Revision current)
        {
            store.Metrics.RangesServed(1);
            return engine.Range(Parse(store, call, request.Span), body, out current);
        }
    }
}
