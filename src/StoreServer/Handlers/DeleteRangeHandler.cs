using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

internal sealed class DeleteRangeHandler(ServedStore store, ReadGates gates) : IUnaryHandler
{
    private readonly AdmittedWrites _admitted = new(store, gates);

    public bool IsBrief => true;

    public ValueTask<RpcStatus> HandleAsync(
        RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        StoreError error = RequestValidator.CheckDeleteRange(request.Span);
        if (error != StoreError.None)
        {
            return new ValueTask<RpcStatus>(ErrorStatus.Of(error));
        }

        // The response may contain the deleted values, so it is admitted like a list.
        return gates.IsWideWrite(RequestedKeyCount.Of(Store.Requests.DeleteRangeRequest.Parse(request.Span)))
            ? _admitted.ProposeAsync(call, RequestKind.DeleteRange, request, response)
            : store.ProposeAsync(call, RequestKind.DeleteRange, request, response);
    }
}
