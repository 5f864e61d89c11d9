using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Reads keys from this member's published root. A serializable read does not wait for the leader.</summary>
internal sealed class RangeHandler(ServedStore store, StoreMetrics metrics, ReadGates gates) : IUnaryHandler
{
    private readonly AdmittedReads _admitted = new(gates);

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
            : await ReadNow(call, Parse(call, request.Span), request, response);
    }

    private ValueTask<RpcStatus> ReadNow(
        RpcCall call,
        scoped in Store.Requests.RangeRequest range,
        ReadOnlyMemory<byte> request,
        IBufferWriter<byte> response)
    {
        long keys = CountKeys(range);
        return !gates.IsWide(keys) && TryRead(call, range, ReadGates.NarrowBytesMax, response, out RpcStatus status)
            ? new ValueTask<RpcStatus>(status)
            : ReadWideAsync(call, keys, request, response);
    }

    private ValueTask<RpcStatus> ReadWideAsync(
        RpcCall call, long keys, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) => _admitted.ReadAsync(
        call,
        keys,
        () => Measure(request.Span),
        () => TryRead(call, Parse(call, request.Span), gates.ResponseBytesMax, response, out RpcStatus status)
            ? status
            : null);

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

    private Store.Requests.RangeRequest Parse(RpcCall call, ReadOnlySpan<byte> request)
    {
        var range = Store.Requests.RangeRequest.Parse(request);
        range.Permit = store.PermitOf(call);
        return range;
    }

    private (RpcStatus Status, ResponseSize Size) Measure(ReadOnlySpan<byte> request)
    {
        try
        {
            StoreError error =
                store.Engine.Readers.Measure(Store.Requests.RangeRequest.Parse(request), out ResponseSize size);
            return (ErrorStatus.Of(error), size);
        }
        catch (StoreException exception)
        {
            return (ErrorStatus.Of(exception.Error), ResponseSize.Nothing);
        }
    }

    /// <summary>False if the response exceeds the given size; nothing was written then.</summary>
    private bool TryRead(
        RpcCall call,
        scoped in Store.Requests.RangeRequest range,
        int bytesMax,
        IBufferWriter<byte> response,
        out RpcStatus status)
    {
        ProtoBuffer body = store.Buffers.Rent();
        body.GiveUpAbove(bytesMax);
        try
        {
            StoreError error = store.Engine.Range(range, body, out Revision current);
            status = ErrorStatus.Of(error);
            if (body.IsOverflown)
            {
                return false;
            }

            if (error == StoreError.None && call is LocalCall && response is PooledBuffer { Length: 0 } own)
            {
                // A caller in this process reads the fields in any order, so the values need no copy.
                own.TakeOver(body);
                ResponseWriter.Header(own, store.Header(current));
            }
            else if (error == StoreError.None)
            {
                ServedStore.Respond(response, store.Header(current), body.Written);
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
}
