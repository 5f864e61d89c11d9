using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Reservations;

namespace Keelson.StoreServer.Handlers;

/// <summary>Elections for clients without a library for them (etcd 3.5, server/etcdserver/api/v3election).</summary>
internal sealed class ElectionHandler(IKeyValueStore store, CancellationToken stopping)
{
    private readonly TicketQueue _queue = new(store);

    /// <summary>Returns when the caller is elected.</summary>
    public async ValueTask<RpcResult<CampaignResponse>> CampaignAsync(RpcCall call, CampaignRequest request)
    {
        using var waiting = new WaitingCall(call, stopping);
        RpcResult<CampaignResponse> result = EtcdErrors.NotElected;
        RpcStatus status = await waiting.RunAsync(async cancellation =>
        {
            result = await CampaignAsync(request, waiting, cancellation);
            return result.Status;
        });
        return status.IsOK ? result : status;
    }

    /// <summary>Changes the leader's value.</summary>
    public async ValueTask<RpcResult<ProclaimResponse>> ProclaimAsync(RpcCall call, ProclaimRequest request)
    {
        if (request.Leader is not { } leader)
        {
            return EtcdErrors.LeaderKeyMissing;
        }

        RpcResult<TxnReply> proclaimed =
            await ProclaimAsync(TicketOf(leader), request.Value.Memory, call.CancellationToken);
        return proclaimed.IsOK
            ? new ProclaimResponse { Header = MessageMapping.ToMessage(proclaimed.Value.Header) }
            : proclaimed.Status;
    }

    public async ValueTask<RpcResult<ResignResponse>> ResignAsync(RpcCall call, ResignRequest request)
    {
        if (request.Leader is not { } leader)
        {
            return EtcdErrors.LeaderKeyMissing;
        }

        RpcResult<TxnReply> left = await _queue.LeaveAsync(TicketOf(leader), call.CancellationToken);
        return left.IsOK ? new ResignResponse { Header = MessageMapping.ToMessage(left.Value.Header) } : left.Status;
    }

    public async ValueTask<RpcResult<LeaderResponse>> LeaderAsync(RpcCall call, LeaderRequest request)
    {
        RpcResult<RangeReply> first = await ReadLeaderAsync(request, call.CancellationToken);
        using RangeReply? reply = first.Value;
        return reply is null ? first.Status
            : reply.Values.Count == 0 ? EtcdErrors.NobodyElected
            : Response(reply.Header, reply.Values[0]);
    }

    /// <summary>Sends each leader and each of its values, until the client leaves.</summary>
    public async ValueTask<RpcStatus> ObserveAsync(RpcCall call, LeaderRequest request, IMessageWriter responses)
    {
        using var waiting = new WaitingCall(call, stopping);
        return await waiting.RunAsync(async cancellation =>
        {
            RpcStatus status;
            do
            {
                status = await ObserveOneAsync(request, responses, cancellation);
            }
            while (status.IsOK);

            return status;
        });
    }

    private async ValueTask<RpcResult<CampaignResponse>> CampaignAsync(
        CampaignRequest request, WaitingCall waiting, CancellationToken cancellation)
    {
        (RpcStatus status, LeaseId lease) = await _queue.GetLeaseAsync(request.Lease, cancellation);
        if (!status.IsOK)
        {
            return status;
        }

        RpcResult<TicketEntry> entered =
            await _queue.EnterAsync(request.Name.Memory, request.Value.Memory, lease, cancellation);
        if (entered.Value is not { Ticket: { } ticket } entry)
        {
            return entered.Status;
        }

        AnswerHeader header = entry.Header;
        // The candidate may have campaigned before, with another value.
        bool hasValue = entry.Value.Span.SequenceEqual(request.Value.Span);
        try
        {
            status = hasValue ? RpcStatus.OK : (await ProclaimAsync(ticket, request.Value.Memory, cancellation)).Status;
            if (status.IsOK)
            {
                ReleaseValue(request, waiting);
                // etcd 3.5 elects a candidate whose lease has expired meanwhile, beside the next (etcd PR 22387).
                (status, _) = await _queue.WaitAsync(request.Name.Memory, ticket, EtcdErrors.NotElected, cancellation);
            }
        }
        finally
        {
            if (!status.IsOK || waiting.IsAbandoned)
            {
                await _queue.LeaveAsync(ticket, CancellationToken.None);
            }
        }

        return status.IsOK
            ? new CampaignResponse
            {
                Header = MessageMapping.ToMessage(header),
                Leader = KeyOf(ticket, request.Name),
            }
            : status;
    }

    /// <summary>
    /// The value is stored, and waiting candidates must not keep other requests from the memory. A long name is still
    /// needed, and so keeps its reservation.
    /// </summary>
    private static void ReleaseValue(CampaignRequest request, WaitingCall waiting)
    {
        request.Value = ByteString.Empty;
        if (request.CalculateSize() <= RequestMemory.FreeBytesMax)
        {
            waiting.ReleaseRequest();
        }
    }

    private async ValueTask<RpcResult<TxnReply>> ProclaimAsync(
        QueueTicket ticket, ReadOnlyMemory<byte> value, CancellationToken cancellation)
    {
        RpcResult<TxnReply> result = await store.TxnAsync(
            new TxnCommand
            {
                Compares = [TxnCompare.CreateRevisionIs(ticket.Key, ticket.Created)],
                Success = [new TxnOperation.Put(new PutCommand(ticket.Key, value) { Lease = ticket.Lease })],
            },
            cancellation);
        return result.Value is { Succeeded: false } ? EtcdErrors.NotElected : result;
    }

    /// <summary>Sends the values of one leader. Success means that it is gone and the next one may be read.</summary>
    private async ValueTask<RpcStatus> ObserveOneAsync(
        LeaderRequest request, IMessageWriter responses, CancellationToken cancellation)
    {
        RpcResult<RangeReply> first = await ReadLeaderAsync(request, cancellation);
        if (!first.IsOK)
        {
            return first.Status;
        }

        KeyBounds keys;
        Revision from;
        using (RangeReply reply = first.Value)
        {
            bool isElected = reply.Values.Count > 0;
            keys = isElected ? KeyBounds.Single(reply.Values[0].Key.ToArray()) : TicketQueue.KeysOf(request.Name.Span);
            from = new Revision(reply.Header.Revision.Value + 1);
            if (isElected && !await responses.SendAsync(Response(reply.Header, reply.Values[0])))
            {
                return RpcStatus.Canceled;
            }
        }

        await foreach (WatchReply change in store.WatchAsync(new WatchCommand(keys) { Start = from }, cancellation))
        {
            // Without a leader any change in the queue is a reason to check again.
            bool isOver = change.Events.Count > 0 && !keys.RangeEnd.IsEmpty;
            foreach (WatchEvent each in isOver ? [] : change.Events)
            {
                isOver |= each.IsDelete;
                if (!isOver && !await responses.SendAsync(Response(change.Header, each.Current)))
                {
                    return RpcStatus.Canceled;
                }
            }

            if (isOver || change.End is not null)
            {
                return change.End ?? RpcStatus.OK;
            }
        }

        return RpcStatus.OK;
    }

    private ValueTask<RpcResult<RangeReply>> ReadLeaderAsync(LeaderRequest request, CancellationToken cancellation) =>
        store.RangeAsync(
            new RangeCommand(TicketQueue.KeysOf(request.Name.Span))
            {
                Limit = 1,
                SortOrder = RangeRequest.Types.SortOrder.Ascend,
                SortTarget = RangeRequest.Types.SortTarget.Create,
            },
            cancellation);

    private static LeaderResponse Response(AnswerHeader header, StoredValue leader) =>
        new() { Header = MessageMapping.ToMessage(header), Kv = MessageMapping.ToMessage(leader) };

    private static QueueTicket TicketOf(LeaderKey leader) =>
        new(leader.Key.Memory, new Revision(leader.Rev), new LeaseId(leader.Lease));

    private static LeaderKey KeyOf(QueueTicket ticket, ByteString name) => new()
    {
        Name = name,
        Key = ByteString.CopyFrom(ticket.Key.Span),
        Rev = ticket.Created.Value,
        Lease = ticket.Lease.Value,
    };
}
