using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Handlers;

namespace Keelson.StoreServer.Tests.Access;

internal sealed class WatchReceiverTests
{
    /// <summary>By then the call object may belong to another client, whose identity would be checked.</summary>
    [Test]
    public async Task Request_ThatArrivesAfterTheStreamEnded_DoesNotTouchTheCall()
    {
        await using ProtectedNode node = await ProtectedNode.StartAsync();
        StoreEngine engine = node.Node.Node.Engine;
        int uses = 0;
        var call = new AnnsCall { OnIdentify = () => uses++ };
        var guard = new AccessGuard(new OneMember(engine), new NoTokens(), trustsCertificates: true);
        using WatchSubscription subscription = engine.Watches.Open();
        var receiver = new WatchReceiver(subscription, new(subscription), new(guard, call));
        var requests = new OneRequest();
        using var ended = new CancellationTokenSource();
        Task<RpcStatus> receiving = receiver.RunAsync(requests, ended.Token);

        await ended.CancelAsync();
        var create = new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8("/open") } };
        requests.Arrive(create.ToByteArray());

        Assert.That(await receiving, Is.EqualTo(RpcStatus.Canceled));
        Assert.That(uses, Is.Zero);
    }

    private sealed class OneRequest : IMessageReader
    {
        private readonly TaskCompletionSource<ReadOnlyMemory<byte>?> _request = new();

        public void Arrive(byte[] request) => _request.SetResult(request);

        public ValueTask<ReadOnlyMemory<byte>?> ReadAsync() => _request.Task.IsCompleted ? default : new(_request.Task);
    }
}
