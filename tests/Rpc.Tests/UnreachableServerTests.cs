using System.Net.Sockets;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc.Server;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: calls that wait for their only server cost little, and still end.</summary>
public sealed class UnreachableServerTests
{
    private readonly ManualStopwatch _time = new();

    [Test]
    public async Task Calls_ThatRetry_ShareAFailedConnection()
    {
        const int Calls = 10;
        int connections = 0;
        await using var faulty = new FaultyServer(readsRequests: false);
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [new Uri($"https://{faulty.Uri.Authority}")],
            Time = _time,
            // No probes.
            PenaltyTime = TimeSpan.FromHours(1),
            TlsPerConnection = () =>
            {
                Interlocked.Increment(ref connections);
                return new();
            },
        });

        string[] errors = await Task.WhenAll(
            Enumerable.Range(0, Calls).Select(async _ => $"{(await channel.CallAsync("Echo", 1)).Status}"));

        Assert.That(errors, Has.All.StartWith("Unavailable: connection error: "));
        Assert.That(connections, Is.InRange(1, 2 * Calls));
    }

    [Test]
    public async Task Call_ThatSharesAFailure_KeepsItsDeadline()
    {
        using EtcdChannel channel = CreateChannel(UnusedPath(), _time);
        RpcResult<LeaseKeepAliveRequest> result =
            await channel.CallAsync("Echo", 1, new EtcdCallOptions { Timeout = TimeSpan.FromMilliseconds(300) });
        Assert.That(result.Status, Is.EqualTo(RpcStatus.DeadlineExceeded));
    }

    [Test]
    public async Task NewCall_AfterTheServerIsBack_IgnoresTheFailure()
    {
        string path = UnusedPath();
        var once = new EtcdCallOptions { Retry = RetryRule.Never };
        using EtcdChannel channel = CreateChannel(path, _time);
        Assert.That((await channel.CallAsync("Echo", 1, once)).Status.Code, Is.EqualTo(StatusCode.Unavailable));

        await using TestServer server = await TestServer.StartAsync(new() { Listen = [ListenAddress.Unix(path)] });

        Assert.That((await channel.CallAsync("Echo", 1, once)).Status, Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    public async Task WaitingCalls_WhenTheServerIsBack_Succeed()
    {
        (string hidden, string path) = (UnusedPath(), UnusedPath());
        await using TestServer server = await TestServer.StartAsync(new() { Listen = [ListenAddress.Unix(hidden)] });
        using EtcdChannel channel = CreateChannel(path, TimeProvider.System);
        Task<RpcStatus[]> calls = Task.WhenAll(
            Enumerable.Range(0, 10).Select(async _ => (await channel.CallAsync("Echo", 1)).Status));
        await Task.Delay(RetryDelays.UntilReady);

        FileSystemInfo link = File.CreateSymbolicLink(path, hidden);
        RpcStatus[] statuses = await calls;
        link.Delete();

        Assert.That(statuses, Is.All.EqualTo(RpcStatus.OK));
    }

    [TestCase(false, "no such file or directory")]
    [TestCase(true, "connection refused")]
    public async Task Error_OfAUnixSocket_NamesItsPath(bool exists, string reason)
    {
        string path = UnusedPath();
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        if (exists)
        {
            socket.Bind(new UnixDomainSocketEndPoint(path));
        }

        using EtcdChannel channel = CreateChannel(path, _time);
        RpcStatus status = (await channel.CallAsync("Echo", 1, new EtcdCallOptions { Retry = RetryRule.Never })).Status;
        Assert.That($"{status}", Is.EqualTo($"Unavailable: connection error: dial unix {path}: connect: {reason}"));
    }

    [TestCase(0.5, 0)]
    [TestCase(1, 1)]
    [TestCase(2, 5)]
    public void Failure_AsItAges_IsRetriedByNoneThenOneThenAll(double pauses, int retries)
    {
        var failure = new ConnectionFailure(new RpcStatus(StatusCode.Unavailable), _time);
        _time.Elapsed += pauses * RetryDelays.UntilReady;
        Assert.That(Enumerable.Range(0, 5).Count(_ => failure.TryBeginRetry()), Is.EqualTo(retries));
    }

    private static string UnusedPath() => Path.Combine(Path.GetTempPath(), $"keelson-{Guid.NewGuid():N}.sock");

    private static EtcdChannel CreateChannel(string path, TimeProvider time) =>
        new(new() { Endpoints = [new Uri($"unix://{path}")], Time = time, PenaltyTime = TimeSpan.FromHours(1) });

    /// <summary>Timers fire as usual, but nothing ages by itself.</summary>
    private sealed class ManualStopwatch : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
