using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Renews leases, one response per request and in order. A lease that is gone is no error: its TTL is 0, which protobuf
/// leaves out.
/// </summary>
internal sealed class LeaseKeepAliveHandler(ServedStore store) : IStreamHandler
{
    private readonly LeaseRenewals _renewals = new(store);

    public bool IsBrief => true;

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        while (true)
        {
            ValueTask<ReadOnlyMemory<byte>?> next = requests.ReadAsync();
            ReadOnlyMemory<byte>? read;
            // A stop ends a stream that waits, but lets a renewal finish.
            using (next.IsCompleted ? default : store.Stopping.UnsafeRegister(EndAtStop, call))
            {
                read = await next;
            }

            if (read is not { } request)
            {
                return store.Stopping.IsCancellationRequested ? EtcdErrors.ServerStopped : RpcStatus.OK;
            }

            if (!LeaseKeepAliveRequestReader.TryRead(request.Span, out LeaseId lease))
            {
                return RpcStatus.MalformedRequest;
            }

            RpcStatus status = await _renewals.RenewAsync(call, lease, request.ToArray(), responses);
            if (!status.IsOK)
            {
                return status;
            }

            if (!await responses.SendAsync())
            {
                return call.CancellationStatus;
            }
        }
    }

    private static void EndAtStop(object? call) => ((RpcCall)call!).Cancel(EtcdErrors.ServerStopped);
}
