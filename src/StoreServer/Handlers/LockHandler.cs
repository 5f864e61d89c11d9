using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;

namespace Keelson.StoreServer.Handlers;

/// <summary>Locks for clients without a library for them (etcd 3.5, server/etcdserver/api/v3lock).</summary>
internal sealed class LockHandler(IKeyValueStore store, CancellationToken stopping)
{
    private readonly TicketQueue _queue = new(store);

    /// <summary>Returns when the caller has the lock.</summary>
    public async ValueTask<RpcResult<LockResponse>> LockAsync(RpcCall call, LockRequest request)
    {
        using var waiting = new WaitingCall(call, stopping);
        RpcResult<LockResponse> result = EtcdErrors.LockSessionExpired;
        RpcStatus status = await waiting.RunAsync(async cancellation =>
        {
            result = await LockAsync(request, waiting, cancellation);
            return result.Status;
        });
        return status.IsOK ? result : status;
    }

    public async ValueTask<RpcResult<UnlockResponse>> UnlockAsync(RpcCall call, UnlockRequest request)
    {
        RpcResult<DeleteRangeReply> deleted = await store.DeleteRangeAsync(
            new DeleteRangeCommand(KeyBounds.Single(request.Key.Memory)), call.CancellationToken);
        return deleted.IsOK
            ? new UnlockResponse { Header = MessageMapping.ToMessage(deleted.Value.Header) }
            : deleted.Status;
    }

    private async ValueTask<RpcResult<LockResponse>> LockAsync(
        LockRequest request, WaitingCall waiting, CancellationToken cancellation)
    {
        (RpcStatus status, LeaseId lease) = await _queue.GetLeaseAsync(request.Lease, cancellation);
        if (!status.IsOK)
        {
            return status;
        }

        RpcResult<TicketEntry> entered = await _queue.EnterAsync(request.Name.Memory, default, lease, cancellation);
        if (entered.Value?.Ticket is not { } ticket)
        {
            return entered.Status;
        }

        bool hasFailed = false;
        try
        {
            (status, AnswerHeader header) =
                await _queue.WaitAsync(request.Name.Memory, ticket, EtcdErrors.LockSessionExpired, cancellation);
            hasFailed = !status.IsOK;
            return hasFailed ? status : new LockResponse
            {
                Header = MessageMapping.ToMessage(header),
                Key = ByteString.CopyFrom(ticket.Key.Span),
            };
        }
        finally
        {
            // A caller that leaves without the lock must not block others (client/v3/concurrency/mutex.go: Lock).
            if (hasFailed || waiting.IsAbandoned)
            {
                await _queue.LeaveAsync(ticket, CancellationToken.None);
            }
        }
    }
}
