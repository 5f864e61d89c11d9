using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Handlers;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Serving;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer;

/// <summary>Maps methods to handlers. All other methods return Unimplemented.</summary>
internal static class ServiceRoutes
{
    private const string KeyValues = "etcdserverpb.KV";
    private const string Leases = "etcdserverpb.Lease";
    private const string Cluster = "etcdserverpb.Cluster";
    private const string Maintenance = "etcdserverpb.Maintenance";

    public static void AddTo(Router router, ServedStore store, StoreMetrics metrics, ReadGates gates, ILogger logger)
    {
        var voters = new VoterRoutes(router, store);
        voters.AddUnaryForAll(KeyValues, "Range", new RangeHandler(store, metrics, gates));
        voters.AddServerStream(KeyValues, "RangeStream", new RangeStreamHandler(store, metrics, gates));
        voters.AddUnary(KeyValues, "Put", new PutHandler(store, gates));
        voters.AddUnary(KeyValues, "DeleteRange", new DeleteRangeHandler(store, gates));
        voters.AddUnary(KeyValues, "Txn", new TxnHandler(store, metrics, gates));
        voters.AddUnary(KeyValues, "Compact", new CompactHandler(store));
        voters.AddBidiStream("etcdserverpb.Watch", "Watch", new WatchHandler(store, gates));
        voters.AddUnary(Leases, "LeaseGrant", new LeaseGrantHandler(store, metrics));
        voters.AddUnary(Leases, "LeaseRevoke", new LeaseRevokeHandler(store));
        voters.AddBidiStream(Leases, "LeaseKeepAlive", new LeaseKeepAliveHandler(store));
        voters.AddUnary(Leases, "LeaseTimeToLive",
            new MessageUnaryHandler<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
                LeaseTimeToLiveRequest.Parser,
                (call, request) => LeaseTimeToLiveHandler.RespondAsync(store, call, request)));
        Add(voters, Leases, "LeaseLeases", LeaseLeasesRequest.Parser, call => LeaseLeasesHandler.Respond(store, call));
        voters.AddUnary(Cluster, "MemberList", new MessageUnaryHandler<MemberListRequest, MemberListResponse>(
            MemberListRequest.Parser, (_, request) => MemberListHandler.RespondAsync(store, request)));
        voters.AddUnary(Cluster, "MemberAdd", new MessageUnaryHandler<MemberAddRequest, MemberAddResponse>(
            MemberAddRequest.Parser, (call, request) => MemberAddHandler.RespondAsync(store, call, request)));
        voters.AddUnary(Cluster, "MemberRemove", new MessageUnaryHandler<MemberRemoveRequest, MemberRemoveResponse>(
            MemberRemoveRequest.Parser, (call, request) => MemberRemoveHandler.RespondAsync(store, call, request)));
        voters.AddUnary(Cluster, "MemberUpdate", new MessageUnaryHandler<MemberUpdateRequest, MemberUpdateResponse>(
            MemberUpdateRequest.Parser, (call, request) => MemberUpdateHandler.RespondAsync(store, call, request)));
        voters.AddUnary(Cluster, "MemberPromote", new MessageUnaryHandler<MemberPromoteRequest, MemberPromoteResponse>(
            MemberPromoteRequest.Parser, (call, request) => MemberPromoteHandler.RespondAsync(store, call, request)));
        voters.AddUnaryForAll(Maintenance, "Status", new MessageUnaryHandler<StatusRequest, StatusResponse>(
            StatusRequest.Parser, (_, _) => new ValueTask<RpcResult<StatusResponse>>(StatusHandler.Respond(store))));
        voters.AddUnary(Maintenance, "Alarm", new AlarmHandler(store));
        Add(voters, Maintenance, "Defragment", DefragmentRequest.Parser, _ => DefragmentHandler.Respond(store));
        Add(voters, Maintenance, "Hash", HashRequest.Parser, _ => HashHandler.Respond(store));
        voters.AddUnary(Maintenance, "HashKV", new MessageUnaryHandler<HashKVRequest, HashKVResponse>(
            HashKVRequest.Parser, new HashKVHandler(store, gates).RespondAsync));
        voters.AddUnary(Maintenance, "MoveLeader", new MessageUnaryHandler<MoveLeaderRequest, MoveLeaderResponse>(
            MoveLeaderRequest.Parser, (_, request) => MoveLeaderHandler.RespondAsync(store, request)));
        voters.AddUnary(Maintenance, "Downgrade", new MessageUnaryHandler<DowngradeRequest, DowngradeResponse>(
            DowngradeRequest.Parser, (_, request) => DowngradeHandler.RespondAsync(store, request)));
        voters.AddServerStreamForAll(Maintenance, "Snapshot", new SnapshotHandler(store, gates));
        AccessServices.AddTo(voters, store);
    }

    /// <summary>Adds the services that are built on other calls, which they make on their callers' behalf.</summary>
    public static void AddDerivedTo(Router router, ServedStore store, LocalKeyValueStore calls)
    {
        const string Lock = "v3lockpb.Lock";
        const string Election = "v3electionpb.Election";
        var voters = new VoterRoutes(router, store);
        AddDerived(voters, Lock, "Lock", LockRequest.Parser, (call, request) => Locks(call).LockAsync(call, request));
        AddDerived(voters, Lock, "Unlock", UnlockRequest.Parser, (call, request) =>
            Locks(call).UnlockAsync(call, request));
        AddDerived(voters, Election, "Campaign", CampaignRequest.Parser, (call, request) =>
            Elections(call).CampaignAsync(call, request));
        AddDerived(voters, Election, "Proclaim", ProclaimRequest.Parser, (call, request) =>
            Elections(call).ProclaimAsync(call, request));
        AddDerived(voters, Election, "Leader", LeaderRequest.Parser, (call, request) =>
            Elections(call).LeaderAsync(call, request));
        AddDerived(voters, Election, "Resign", ResignRequest.Parser, (call, request) =>
            Elections(call).ResignAsync(call, request));
        voters.AddServerStream(Election, "Observe", new MessageServerStreamHandler<LeaderRequest>(
            LeaderRequest.Parser, (call, request, responses) =>
                Elections(call).ObserveAsync(call, request, responses)));

        LockHandler Locks(RpcCall call) => new(calls.For(call), store.Stopping);

        ElectionHandler Elections(RpcCall call) => new(calls.For(call), store.Stopping);
    }

    /// <summary>
    /// etcd returns errors of these services as objects of its client library, in which gRPC finds no status code.
    /// Errors that clients retry keep their code here.
    /// </summary>
    private static void AddDerived<TRequest, TResponse>(
        VoterRoutes router,
        string service,
        string method,
        MessageParser<TRequest> parser,
        Func<RpcCall, TRequest, ValueTask<RpcResult<TResponse>>> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        router.AddUnary(service, method, new MessageUnaryHandler<TRequest, TResponse>(parser, async (call, request) =>
        {
            RpcResult<TResponse> result = await response(call, request);
            return result.Status.Code
                is StatusCode.OK or StatusCode.Unavailable or StatusCode.Canceled or StatusCode.DeadlineExceeded
                ? result
                : result.Status with { Code = StatusCode.Unknown };
        }));

    /// <summary>Adds a handler that responds at once, whatever the request says.</summary>
    private static void Add<TRequest, TResponse>(
        VoterRoutes router,
        string service,
        string method,
        MessageParser<TRequest> parser,
        Func<RpcCall, RpcResult<TResponse>> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        router.AddUnary(service, method, new MessageUnaryHandler<TRequest, TResponse>(
            parser, (call, _) => new ValueTask<RpcResult<TResponse>>(response(call))));
}
