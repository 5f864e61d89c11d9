using System.Runtime.CompilerServices;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store.Host.Engine;
using Keelson.Store.Watch;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer;

/// <summary>
/// This node's store for callers in the same process: the client calls, without a connection. Responses and errors are
/// those that a client gets. Requests are still encoded, because the log stores them in that form.
/// </summary>
/// <param name="router">Finds the handler of a call.</param>
/// <param name="caller">
/// On whose behalf the calls are made; null for the process itself, which may do everything.
/// </param>
internal sealed class LocalKeyValueStore(Router router, ServedStore store, RpcCall? caller = null)
    : KeyValueCalls, IKeyValueStore
{
    /// <summary>The same store, limited to the permissions of this call's caller.</summary>
    public LocalKeyValueStore For(RpcCall call) => new(router, store, call);

    /// <summary>The reply's values lie in a buffer that is reused after the reply was disposed of.</summary>
    public async ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand command, CancellationToken cancellationToken)
    {
        ProtoBuffer response = store.Buffers.Rent();
        RpcStatus status = await CallAsync(EtcdMethods.Range, command, response, cancellationToken);
        if (status.IsOK)
        {
            return ReplyReader.ReadRange(response.WrittenMemory, () => store.Buffers.Return(response));
        }

        store.Buffers.Return(response);
        return status;
    }

    public async IAsyncEnumerable<WatchReply> WatchAsync(
        WatchCommand command, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var permits = new WatchPermits(store.Access, new LocalCall(AccessRules.Watch, cancellationToken, caller));
        WatchPermit permit = await permits.AuthorizeAsync(command.Keys.Key, command.Keys.RangeEnd);
        if (!permit.Status.IsOK)
        {
            yield return new WatchReply(default, []) { End = permit.Status };
            yield break;
        }

        permits.Add(0, permit);
        using WatchSubscription? subscription = TrySubscribe();
        subscription?.Create(new Store.Watch.WatchRequest
        {
            Key = new Store.Bytes(command.Keys.Key),
            RangeEnd = new Store.Bytes(command.Keys.RangeEnd),
            StartRevision = command.Start,
            PreviousKeyValue = command.ReturnPrevious,
            ProgressNotify = command.ProgressNotify,
        });
        await using ITimer? asking = AskForProgress(subscription, command.ProgressInterval);
        while (subscription is not null && await subscription.WaitAsync(cancellationToken))
        {
            while (subscription.TryTake(out WatchItem? item))
            {
                WatchReply batch = permits.IsCurrent || await permits.RenewAsync()
                    ? ToBatch(item)
                    : new WatchReply(default, []) { End = WatchPermits.Revoked };
                yield return batch;
                if (batch.End is not null)
                {
                    yield break;
                }
            }
        }

        yield return new WatchReply(default, []) { End = EtcdErrors.ServerStopped };
    }

    public async ValueTask<RpcResult<LeaseReply>> LeaseKeepAliveAsync(
        LeaseId lease, CancellationToken cancellationToken)
    {
        var request = new LeaseKeepAliveRequest { ID = lease.Value };
        var response = new ProtoBuffer();
        var call = new LocalCall(AccessRules.LeaseKeepAlive, cancellationToken, caller);
        RpcStatus status = await store.ProposeAsync(
            call, Store.Mvcc.RequestKind.LeaseKeepAlive, request.ToByteArray(), response);
        return status.IsOK
            ? MessageMapping.FromMessage(LeaseKeepAliveResponse.Parser.ParseFrom(response.Written))
            : status;
    }

    private protected override async ValueTask<RpcResult<TReply>> CallAsync<TCommand, TReply>(
        EtcdMethod<TCommand, TReply> method, TCommand command, CancellationToken cancellationToken)
    {
        ProtoBuffer response = store.Buffers.Rent();
        try
        {
            RpcStatus status = await CallAsync(method, command, response, cancellationToken);
            return status.IsOK ? method.Read(Detach(response)) : status;
        }
        finally
        {
            store.Buffers.Return(response);
        }
    }

    private async ValueTask<RpcStatus> CallAsync<TCommand, TReply>(
        EtcdMethod<TCommand, TReply> method,
        TCommand command,
        ProtoBuffer response,
        CancellationToken cancellationToken)
        where TCommand : class
        where TReply : class
    {
        string name = method.Definition.FullName;
        bool isServed = router.TryFind(name, out RpcRoute? route);
        Invariant.Require(isServed && route!.Unary is not null);
        try
        {
            return await route!.Unary!.HandleAsync(
                new LocalCall(name, cancellationToken, caller), method.ToMessage(command).ToByteArray(), response);
        }
        catch (Exception exception) when (store.Errors.Explain(exception) is { } error)
        {
            return error;
        }
    }

    /// <summary>A reply keeps slices of its message, and the buffer is reused. A large copy might not fit.</summary>
    private static ReadOnlyMemory<byte> Detach(ProtoBuffer response)
    {
        if (response.Length <= ReadGates.NarrowBytesMax)
        {
            return response.Written.ToArray();
        }

        var kept = new PooledBuffer();
        kept.TakeOver(response);
        return kept.WrittenMemory;
    }

    private static ITimer? AskForProgress(WatchSubscription? subscription, TimeSpan? interval) =>
        subscription is null || interval is not { } period
            ? null
            : TimeProvider.System.CreateTimer(_ => subscription.RequestProgress(), null, period, period);

    /// <summary>Null when the store has stopped.</summary>
    private WatchSubscription? TrySubscribe()
    {
        try
        {
            return store.Engine.Watches.Open();
        }
        catch (Store.StoreException)
        {
            return null;
        }
    }

    private WatchReply ToBatch(WatchItem item)
    {
        store.Errors.LogIfTooLarge(item);
        AnswerHeader header = store.Header(item.HeaderRevision);
        return item switch
        {
            WatchItem.Events events => new(header, ReplyReader.ReadEvents(events.Encoded)),
            WatchItem.Compacted compacted => new(header, [])
            {
                End = EtcdErrors.Compacted,
                CompactRevision = compacted.CompactRevision,
            },
            WatchItem.Refused refused => new(header, []) { End = new RpcStatus(StatusCode.Canceled, refused.Reason) },
            WatchItem.Canceled canceled => new(header, [])
            {
                End = new RpcStatus(StatusCode.Canceled, canceled.Reason),
            },
            _ => new(header, []),
        };
    }
}
