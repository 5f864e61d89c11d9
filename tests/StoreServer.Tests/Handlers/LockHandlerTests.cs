using System.Reflection;
using System.Text;
using Google.Protobuf;
using Keelson.Base.Identity;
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

    /// <summary>Each waiter reads the whole queue, and more wait for a processor than other reads may.</summary>
    [Test]
    public async Task LongQueue_WhileOtherReadsHaveTheProcessors_RefusesNoWaiter([Values] bool isElection)
    {
        const int Ahead = 1001;
        const int Waiters = 1100;
        await using TestNode node = await TestNode.StartAsync();
        IKeyValueStore store = node.Node.KeyValues!;
        await Task.WhenAll(Enumerable.Range(0, Ahead).Select(key =>
            store.PutAsync(new PutCommand(Encoding.ASCII.GetBytes($"lock/-{key}"), default), default).AsTask()));
        var turns = new List<IDisposable>();
        while (turns.Count < Math.Max(1, Environment.ProcessorCount - 1))
        {
            turns.Add((await node.Node.Gates.EnterLongAsync("other", long.MaxValue, default))!);
        }

        using var leaving = new CancellationTokenSource();
        var name = ByteString.CopyFromUtf8("lock");
        Task<RpcStatus>[] waits = [.. Enumerable.Range(0, Waiters).Select(_ => WaitAsync())];
        await TestWait.UntilAsync(() => node.Node.Gates.LongWaiting == Waiters, "all to wait for a processor");
        await leaving.CancelAsync();
        turns.ForEach(static turn => turn.Dispose());

        Assert.That(await Task.WhenAll(waits), Is.All.EqualTo(RpcStatus.Canceled));
        using RangeReply left =
            (await store.RangeAsync(new RangeCommand(KeyBounds.Prefix("lock/"u8.ToArray())), default)).Value!;
        Assert.That(left.Values, Has.Count.EqualTo(Ahead));

        async Task<RpcStatus> WaitAsync()
        {
            var call = new LocalCall("", leaving.Token);
            return isElection
                ? (await new ElectionHandler(store, default).CampaignAsync(call, new() { Name = name })).Status
                : (await new LockHandler(store, default).LockAsync(call, new() { Name = name })).Status;
        }
    }

    [Test]
    public async Task Candidate_WhoseLeaseEndsWhileItWaits_IsNotElected()
    {
        await using TestNode node = await TestNode.StartAsync();
        IKeyValueStore store = node.Node.KeyValues!;
        var election = new ElectionHandler(store, default);
        var name = ByteString.CopyFromUtf8("lock");
        CampaignResponse first = (await election.CampaignAsync(LocalCall.OfServer, new() { Name = name })).Value!;
        LeaseId lease = (await store.LeaseGrantAsync(default, 600, default)).Value!.Lease;
        Task<RpcResult<CampaignResponse>> second =
            election.CampaignAsync(LocalCall.OfServer, new() { Name = name, Lease = lease.Value }).AsTask();
        var queue = new RangeRequest { Key = name, RangeEnd = ByteString.CopyFromUtf8("m"), CountOnly = true };
        while ((await node.CallAsync("/etcdserverpb.KV/Range", queue, RangeResponse.Parser)).Count < 2)
        {
            Assert.That(second.IsCompleted, Is.False);
        }

        await node.CallAsync(
            "/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = lease.Value }, LeaseRevokeResponse.Parser);
        await election.ResignAsync(LocalCall.OfServer, new() { Leader = first.Leader });

        Assert.That((await second).Status, Is.EqualTo(EtcdErrors.NotElected));
    }

    [Test]
    public async Task Lock_WhoseWriteIsRefusedAsOneOfTooMany_TriesAgain()
    {
        await using TestNode node = await TestNode.StartAsync();
        int writes = 0;
        IKeyValueStore busy = AlteredStore.Of((method, arguments) =>
            method.Name == nameof(IKeyValueStore.TxnAsync) && ++writes == 1
                ? new ValueTask<RpcResult<TxnReply>>(EtcdErrors.TooManyRequests)
                : method.Invoke(node.Node.KeyValues, arguments));

        RpcResult<LockResponse> held = await LockAsync(busy, new() { Name = ByteString.CopyFromUtf8("lock") });

        Assert.That((held.Status, writes), Is.EqualTo((RpcStatus.OK, 2)));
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
