using System.Reflection;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Handlers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Handlers;

internal sealed class LockHandlerTests
{
    private static readonly object Never = CancellationToken.None;

    /// <summary>Its lease may be kept alive for long, and nobody would get the lock.</summary>
    [Test]
    public async Task Lock_WhoseWaitFails_GivesItsPlaceUp()
    {
        await using TestNode node = await TestNode.StartAsync();
        IKeyValueStore store = node.Node.KeyValues!;
        var request = new LockRequest { Name = ByteString.CopyFromUtf8("lock") };
        RpcResult<LockResponse> held = await LockAsync(store, request);
        Assert.That(held.Status, Is.EqualTo(RpcStatus.OK));
        Assert.That((await LockAsync(Compacted(store), request)).Status, Is.EqualTo(EtcdErrors.Compacted));

        RpcResult<RangeReply> places = await store.RangeAsync(
            new RangeCommand(KeyBounds.Prefix("lock/"u8.ToArray())), CancellationToken.None);
        using RangeReply reply = places.Value!;
        Assert.That(
            reply.Values.Select(static place => ByteString.CopyFrom(place.Key.Span)),
            Is.EqualTo(new[] { held.Value!.Key }));
    }

    /// <summary>A client whose own timer is late would take the response, and hold the lock beside the next.</summary>
    [Test]
    public async Task Wait_ThatSucceedsAsItsDeadlinePasses_IsNotReportedAsWon([Values] bool isElection)
    {
        await using TestNode node = await TestNode.StartAsync();
        IKeyValueStore store = Uncancelled(node.Node.KeyValues!);
        var name = ByteString.CopyFromUtf8("lock");
        var call = new LocalCall("", new CancellationToken(canceled: true));

        RpcStatus status = isElection
            ? (await new ElectionHandler(store, default).CampaignAsync(call, new() { Name = name })).Status
            : (await new LockHandler(store, default).LockAsync(call, new() { Name = name })).Status;

        using RangeReply places =
            (await store.RangeAsync(new RangeCommand(KeyBounds.Prefix("lock/"u8.ToArray())), default)).Value!;
        Assert.That((status, places.Values.Count), Is.EqualTo((call.CancellationStatus, 0)));
    }

    private static async Task<RpcResult<LockResponse>> LockAsync(IKeyValueStore store, LockRequest request) =>
        await new LockHandler(store, CancellationToken.None).LockAsync(LocalCall.OfServer, request);

    /// <summary>A store whose calls all end just before they would notice a cancellation.</summary>
    private static IKeyValueStore Uncancelled(IKeyValueStore store) => AlteredStore.Of((method, arguments) =>
        method.Invoke(store, [.. arguments.Select(static each => each is CancellationToken ? Never : each)]));

    /// <summary>A store that is compacted each time before a watch begins.</summary>
    private static IKeyValueStore Compacted(IKeyValueStore store) => AlteredStore.Of((method, arguments) =>
        method.Name == nameof(IKeyValueStore.WatchAsync)
            ? new[] { new WatchReply(default, []) { End = EtcdErrors.Compacted } }.ToAsyncEnumerable()
            : method.Invoke(store, arguments));

    private class AlteredStore : DispatchProxy
    {
        private Func<MethodInfo, object?[], object?>? _call;

        public static IKeyValueStore Of(Func<MethodInfo, object?[], object?> call)
        {
            IKeyValueStore altered = Create<IKeyValueStore, AlteredStore>();
            ((AlteredStore)altered)._call = call;
            return altered;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _call!(targetMethod!, args!);
    }
}
