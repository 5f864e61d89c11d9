using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// The queues behind locks and elections, with the keys of etcd's client library (client/v3/concurrency), so that both
/// can wait in the same queue. Everyone who waits has a key <c>name/lease</c>. The oldest key holds the lock or leads
/// until it is deleted or its lease expires.
/// </summary>
internal sealed class TicketQueue(IKeyValueStore store)
{
    /// <summary>The time to live of the lease for callers that bring none (client/v3/concurrency/session.go).</summary>
    private const int SessionSeconds = 60;

    /// <summary>All keys of a queue.</summary>
    public static KeyBounds KeysOf(ReadOnlySpan<byte> name) => KeyBounds.Prefix(Join(name, ""));

    /// <summary>The given lease, or a new one for 0.</summary>
    public async ValueTask<(RpcStatus Status, LeaseId Lease)> GetLeaseAsync(long given, CancellationToken cancellation)
    {
        if (given != 0)
        {
            return (RpcStatus.OK, new LeaseId(given));
        }

        RpcResult<LeaseReply> granted = await RepeatIfRefusedAsync(
            () => store.LeaseGrantAsync(default, SessionSeconds, cancellation), cancellation);
        return (granted.Status, granted.Value?.Lease ?? default);
    }

    /// <summary>Takes a ticket, or returns the one that this lease has already, with its current value.</summary>
    public async ValueTask<RpcResult<TicketEntry>> EnterAsync(
        ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> value, LeaseId lease, CancellationToken cancellation)
    {
        byte[] key = Join(name.Span, lease.Value.ToString("x", CultureInfo.InvariantCulture));
        RpcResult<TxnReply> entered = await TxnAsync(
            new TxnCommand
            {
                Compares = [TxnCompare.CreateRevisionIs(key, default)],
                Success = [new TxnOperation.Put(new PutCommand(key, value) { Lease = lease })],
                Failure = [new TxnOperation.Range(new RangeCommand(KeyBounds.Single(key)))],
            },
            cancellation);
        if (!entered.IsOK)
        {
            return entered.Status;
        }

        AnswerHeader header = entered.Value.Header;
        if (entered.Value.Succeeded)
        {
            return new TicketEntry(header, new QueueTicket(key, header.Revision, lease), value);
        }

        StoredValue present = ((TxnOutcome.Range)entered.Value.Outcomes[0]).Result.Values[0];
        return new TicketEntry(header, new QueueTicket(key, present.CreateRevision, lease), present.Value);
    }

    /// <summary>
    /// Waits until a ticket is the first. Its lease may expire meanwhile, and the result is then
    /// <paramref name="lost"/>. A caller that fails must leave, or it would block the others.
    /// </summary>
    public async ValueTask<(RpcStatus Status, AnswerHeader Header)> WaitAsync(
        ReadOnlyMemory<byte> name, QueueTicket ticket, RpcStatus lost, CancellationToken cancellation)
    {
        RpcStatus waited = await WaitForEarlierAsync(name, ticket.Created, cancellation);
        if (!waited.IsOK)
        {
            return (waited, default);
        }

        RpcResult<RangeReply> own =
            await RangeAsync(new RangeCommand(KeyBounds.Single(ticket.Key)) { KeysOnly = true }, cancellation);
        using RangeReply? reply = own.Value;
        return reply is null ? (own.Status, default)
            : reply.Values is [var key] && key.CreateRevision == ticket.Created ? (RpcStatus.OK, reply.Header)
            : (lost, default);
    }

    /// <summary>Releases a ticket, unless its key was deleted and created again meanwhile.</summary>
    public ValueTask<RpcResult<TxnReply>> LeaveAsync(QueueTicket ticket, CancellationToken cancellation) =>
        TxnAsync(
            new TxnCommand
            {
                Compares = [TxnCompare.CreateRevisionIs(ticket.Key, ticket.Created)],
                Success = [new TxnOperation.DeleteRange(new DeleteRangeCommand(KeyBounds.Single(ticket.Key)))],
            },
            cancellation);

    private async ValueTask<RpcStatus> WaitForEarlierAsync(
        ReadOnlyMemory<byte> name, Revision created, CancellationToken cancellation)
    {
        var before = new RangeCommand(KeysOf(name.Span))
        {
            Limit = 1,
            KeysOnly = true,
            SortOrder = RangeRequest.Types.SortOrder.Descend,
            SortTarget = RangeRequest.Types.SortTarget.Create,
            CreateRevisionMax = new Revision(created.Value - 1),
        };
        while (true)
        {
            RpcResult<RangeReply> next = await RangeAsync(before, cancellation);
            using RangeReply? reply = next.Value;
            if (reply is null || reply.Values.Count == 0)
            {
                return next.Status;
            }

            RpcStatus deleted = await WaitForDeletionAsync(
                reply.Values[0].Key.ToArray(), reply.Header.Revision, cancellation);
            if (!deleted.IsOK)
            {
                return deleted;
            }
        }
    }

    private ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand command, CancellationToken cancellation) =>
        RepeatIfRefusedAsync(() => store.RangeAsync(command, cancellation), cancellation);

    private ValueTask<RpcResult<TxnReply>> TxnAsync(TxnCommand command, CancellationToken cancellation) =>
        RepeatIfRefusedAsync(() => store.TxnAsync(command, cancellation), cancellation);

    /// <summary>
    /// Thousands may enter or leave a queue at once, which is more than the store takes at a time. They have come to
    /// wait, so they wait for that too. A refused request has had no effect.
    /// </summary>
    private static async ValueTask<RpcResult<T>> RepeatIfRefusedAsync<T>(
        Func<ValueTask<RpcResult<T>>> request, CancellationToken cancellation)
        where T : class
    {
        RpcResult<T> result;
        while ((result = await request()).Status == EtcdErrors.TooManyRequests)
        {
            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }

        return result;
    }

    private async ValueTask<RpcStatus> WaitForDeletionAsync(
        byte[] key, Revision revision, CancellationToken cancellation)
    {
        var command = new WatchCommand(KeyBounds.Single(key)) { Start = revision };
        await foreach (WatchReply reply in store.WatchAsync(command, cancellation))
        {
            if (reply.Events.Any(static change => change.IsDelete))
            {
                break;
            }

            if (reply.End is { } end)
            {
                return end;
            }
        }

        return RpcStatus.OK;
    }

    private static byte[] Join(ReadOnlySpan<byte> name, string last) =>
        [.. name, (byte)'/', .. Encoding.ASCII.GetBytes(last)];
}
