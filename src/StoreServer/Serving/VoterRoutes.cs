using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Registers the handlers of client calls behind the checks that all calls pass: their rule in
/// <see cref="AccessRules"/>, and the refusal by a learner. A learner serves only serializable reads and its status
/// (etcd 3.5, v3rpc/interceptor.go: isRPCSupportedForLearner).
/// </summary>
internal sealed class VoterRoutes(Router router, ServedStore store)
{
    public void AddUnary(string service, string method, IUnaryHandler handler) => router.AddUnary(
        service, method, Trace(new UnaryHandler(store.Cluster, Protect(service, method, handler))));

    public void AddBidiStream(string service, string method, IStreamHandler handler) => router.AddBidiStream(
        service, method, Trace(new StreamHandler(store.Cluster, Protect(service, method, handler))));

    public void AddServerStream(string service, string method, IStreamHandler handler) => router.AddServerStream(
        service, method, Trace(new StreamHandler(store.Cluster, Protect(service, method, handler))));

    /// <summary>Adds a call that a learner serves too, or whose handler refuses it itself.</summary>
    public void AddUnaryForAll(string service, string method, IUnaryHandler handler) =>
        router.AddUnary(service, method, Trace(Protect(service, method, handler)));

    /// <inheritdoc cref="AddUnaryForAll"/>
    public void AddServerStreamForAll(string service, string method, IStreamHandler handler) =>
        router.AddServerStream(service, method, Trace(Protect(service, method, handler)));

    private IUnaryHandler Protect(string service, string method, IUnaryHandler handler) =>
        store.Access.Protect($"/{service}/{method}", handler);

    private IStreamHandler Protect(string service, string method, IStreamHandler handler) =>
        store.Access.Protect($"/{service}/{method}", handler);

    private IUnaryHandler Trace(IUnaryHandler handler) =>
        store.Tracer is { } tracer ? new TracedUnary(tracer, handler) : handler;

    private IStreamHandler Trace(IStreamHandler handler) =>
        store.Tracer is { } tracer ? new TracedStream(tracer, handler) : handler;

    private sealed class UnaryHandler(ClusterMember cluster, IUnaryHandler handler) : IUnaryHandler
    {
        public bool IsBrief => handler.IsBrief;

        public ValueTask<RpcStatus> HandleAsync(
            RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) => cluster.IsLearner
                ? new ValueTask<RpcStatus>(LearnerRefusal.Of(call))
                : handler.HandleAsync(call, request, response);
    }

    private sealed class StreamHandler(ClusterMember cluster, IStreamHandler handler) : IStreamHandler
    {
        public bool IsBrief => handler.IsBrief;

        public ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses) =>
            cluster.IsLearner
                ? new ValueTask<RpcStatus>(LearnerRefusal.Of(call))
                : handler.HandleAsync(call, requests, responses);
    }
}
