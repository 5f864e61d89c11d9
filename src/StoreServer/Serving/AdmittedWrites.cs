using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Writes that may have large responses, with deleted or replaced values or the results of reads. Like lists, they are
/// measured and admitted before anything is written.
/// </summary>
internal sealed class AdmittedWrites(ServedStore store, ReadGates gates)
{
    /// <summary>Sends a validated request through the log when there is memory for its response.</summary>
    public async ValueTask<RpcStatus> ProposeAsync(
        RpcCall call, RequestKind kind, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        if (store.IsTooLarge(request))
        {
            return ErrorStatus.Of(StoreError.RequestTooLarge);
        }

        // Measuring many keys takes long, and the thread that read the request serves other clients too.
        await Task.Yield();
        try
        {
            if (kind == RequestKind.Txn)
            {
                request = store.Engine.Readers.CompareEarly(request);
            }

            ResponseSize size = Measure(kind, request.Span);
            if (size.IsTooLarge)
            {
                return store.Errors.Refuse(call, RpcStatus.MessageTooLarge(size.Bytes));
            }

            using IDisposable? turn = await gates.EnterWideAsync(size, response, call.CancellationToken);
            if (turn is null)
            {
                return EtcdErrors.TooManyRequests;
            }

            return size.Bytes < gates.OutlinedBytesMin || store.IsTooLarge(request)
                ? await store.ProposeSmallAsync(call, kind, request, response)
                : await ProposeOutlinedAsync(call, kind, request, response, turn);
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }

    private async ValueTask<RpcStatus> ProposeOutlinedAsync(
        RpcCall call, RequestKind kind, ReadOnlyMemory<byte> request, IBufferWriter<byte> response, IDisposable turn)
    {
        using var outlined = new OutlinedResponse(store, gates, response) { IsTxn = kind == RequestKind.Txn };
        RequestOutcome outcome = await store.ProposeAsync(kind, request, outlined.Outline, call);
        if (outcome.Error is not (StoreError.None or StoreError.AnswerTooLarge))
        {
            return ErrorStatus.Of(outcome.Error, kind, store.Replica);
        }

        // The outcome may have come on the apply thread.
        await Task.Yield();
        return await outlined.SendAsync(call, store.Header(outcome.Revision, outcome.Term), turn)
            ?? store.Errors.Refuse(call, ErrorStatus.Of(StoreError.AnswerTooLarge));
    }

    private ResponseSize Measure(RequestKind kind, ReadOnlySpan<byte> request)
    {
        switch (kind)
        {
            case RequestKind.DeleteRange:
                return store.Engine.Readers.Measure(Store.Requests.DeleteRangeRequest.Parse(request));
            case RequestKind.Txn:
                return store.Engine.Readers.Measure(new Store.Requests.TxnRequest(request));
            default:
                var put = Store.Requests.PutRequest.Parse(request);
                store.Engine.Readers.Measure(new Store.Requests.RangeRequest { Key = put.Key }, out ResponseSize size);
                return size with { IsExact = false };
        }
    }
}
