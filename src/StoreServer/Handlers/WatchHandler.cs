using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Serves any number of watches on one stream. As with etcd, a client that closes its sending half continues to
/// receive. The stream ends with the call, with a malformed request, or with the server.
/// </summary>
internal sealed class WatchHandler(ServedStore store, ReadGates gates) : IStreamHandler
{
    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        WatchSubscription subscription;
        try
        {
            subscription = store.Engine.Watches.Open();
            subscription.IsBrief = call.OnlyAnswers;
            subscription.ReadsLargeRevisions = true;
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }

        using (subscription)
        using (var ended = CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, store.Stopping))
        {
            var backpressure = new WatchBackpressure(subscription);
            var permits = new WatchPermits(store.Access, call);
            var receiver = new WatchReceiver(subscription, backpressure, permits);
            var sender = new WatchSender(store, subscription, backpressure)
            {
                Gates = gates,
                Permits = permits,
                LargeRevisions = new LargeRevisionSender(store, gates, subscription, call),
            };
            Task<RpcStatus> receiving = receiver.RunAsync(requests, ended.Token);
            Task<RpcStatus> sending = sender.RunAsync(responses, ended.Token);
            Task<RpcStatus> first = await Task.WhenAny(receiving, sending);
            await ended.CancelAsync();
            // Both tasks use the call, which the server reuses for another client once this method has returned.
            await Task.WhenAll(receiving, sending);
            return store.Stopping.IsCancellationRequested ? ErrorStatus.Of(StoreError.Stopped) : await first;
        }
    }
}
