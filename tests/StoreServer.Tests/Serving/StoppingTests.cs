using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>
/// Goal: a client of a stopping node gets a response, or the status with which it tries another node. etcd 3.5 closes
/// the connections of its clients then, which every gRPC library reports as Unavailable.
/// </summary>
internal sealed class StoppingTests
{
    private const int Callers = 16;
    private const int ResponsesBefore = 200;
    private const int LargeBytes = 512 << 10;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(1);

    private string _directory = null!;
    private TestNode _node = null!;
    private TaskCompletionSource _enough = null!;
    private int _responses;

    [SetUp]
    public async Task SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        _node = await TestNode.StartInAsync(_directory);
        _enough = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _responses = 0;
    }

    [TearDown]
    public async Task TearDown() => await _node.DisposeAsync();

    /// <summary>etcd takes any time, and a timer of the runtime does not.</summary>
    [TestCase("--corrupt-check-time", "2000h")]
    [TestCase("--auto-compaction-retention", "5ms")]
    public async Task Stop_AfterATimeThatNoTimerTakes_ClosesTheStore(string flag, string time)
    {
        await using TestNode node = await TestNode.StartAsync(flag, time);
        await node.Node.StopAsync("test");
    }

    [Test]
    public Task Watches_OpenedWhileTheNodeStops_EndUnavailable() => StopDuringCallsAsync(() => OpenAsync(
        "/etcdserverpb.Watch/Watch",
        new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }));

    [Test]
    public async Task KeepAlives_OpenedWhileTheNodeStops_EndUnavailable()
    {
        LeaseGrantResponse lease = await _node.CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 60 }, LeaseGrantResponse.Parser);
        await StopDuringCallsAsync(() => OpenAsync(
            "/etcdserverpb.Lease/LeaseKeepAlive", new LeaseKeepAliveRequest { ID = lease.ID }));
    }

    [Test]
    public async Task KeepAlive_ThatWaitsForARequest_IsEndedByTheStop()
    {
        await using ByteStream stream =
            _node.Channel.OpenStream("/etcdserverpb.Lease/LeaseKeepAlive", EtcdCallOptions.None);
        await stream.SendAsync(new LeaseKeepAliveRequest { ID = 1 });
        await stream.ReadAsync();

        Task stopping = _node.Node.StopAsync("test");
        await stream.ReadAsync();
        Assert.That(stream.Status, Is.EqualTo(EtcdErrors.ServerStopped));
        await stopping;
    }

    [Test]
    public Task Calls_WhileTheNodeStops_AreAnsweredOrUnavailable() =>
        StopDuringCallsAsync(() => PutAsync(ByteString.Empty));

    // If etcd cannot write its log, its process ends, which clients see as Unavailable. It must not be reported as an
    // internal error here.
    [Test]
    public async Task Calls_WhenTheLogCannotContinue_EndUnavailable()
    {
        var value = ByteString.CopyFrom(new byte[LargeBytes]);
        string away = _directory + "-away";
        // The next log file cannot be created in a directory that does not exist.
        Directory.Move(_directory, away);
        try
        {
            AssertUnavailable(await Task.WhenAll(StartCallers(() => PutAsync(value))).WaitAsync(TimeLimit));
            await _node.Node.Failed.WaitAsync(TimeLimit);
        }
        finally
        {
            Directory.Move(away, _directory);
        }
    }

    /// <summary>
    /// Runs several clients that make one call after the other until they are refused. The node stops meanwhile.
    /// </summary>
    private async Task StopDuringCallsAsync(Func<Task<RpcStatus?>> call)
    {
        Task<RpcStatus>[] ends = StartCallers(call);
        await _enough.Task.WaitAsync(TimeLimit);
        await _node.Node.StopAsync("test");
        AssertUnavailable(await Task.WhenAll(ends).WaitAsync(TimeLimit));
    }

    private static void AssertUnavailable(RpcStatus[] statuses) => Assert.That(
        statuses.Select(status => status.Code),
        Has.All.EqualTo(StatusCode.Unavailable),
        string.Join('\n', statuses.Distinct()));

    private Task<RpcStatus>[] StartCallers(Func<Task<RpcStatus?>> call) =>
        [.. Enumerable.Range(0, Callers).Select(_ => Task.Run(() => RepeatAsync(call)))];

    private async Task<RpcStatus?> PutAsync(ByteString value)
    {
        RpcResult<PutResponse> result = await _node.Channel.CallAsync(
            "/etcdserverpb.KV/Put",
            new PutRequest { Key = Key, Value = value },
            PutResponse.Parser,
            EtcdCallOptions.None);
        return result.IsOK ? null : result.Status;
    }

    private async Task<RpcStatus> RepeatAsync(Func<Task<RpcStatus?>> call)
    {
        while (true)
        {
            if (await call() is { } refusal)
            {
                return refusal;
            }

            if (Interlocked.Increment(ref _responses) == ResponsesBefore)
            {
                _enough.SetResult();
            }
        }
    }

    /// <summary>Opens a stream. Returns its status if it ended before the first response.</summary>
    private async Task<RpcStatus?> OpenAsync<T>(string method, T request)
        where T : class, IMessage<T>
    {
        await using ByteStream stream = _node.Channel.OpenStream(method, EtcdCallOptions.None);
        await stream.SendAsync(request);
        await stream.ReadAsync();
        return stream.Status;
    }
}
