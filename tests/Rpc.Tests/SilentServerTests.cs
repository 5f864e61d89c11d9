using System.Net.Sockets;
using Grpc.Core;
using Keelson.Etcd.Client;
using Keelson.Rpc.Server;

namespace Keelson.Rpc.Tests;

/// <summary>One of several servers does not respond: its process stands still, or its machine is off.</summary>
public sealed class SilentServerTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    [Test]
    public async Task Calls_BesideASilentServer_GoToTheOthers()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using TestServer server = await TestServer.StartAsync();
        var time = new ShiftedTime();
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [new Uri($"http://{silent.LocalEndpoint}"), server.Uri],
            Time = time,
        });
        EtcdCallOptions patient = EtcdCallOptions.None with { Timeout = TimeSpan.FromSeconds(30) };
        EtcdCallOptions brief = EtcdCallOptions.None with { Timeout = TimeSpan.FromMilliseconds(200) };
        // Calls go round, beginning with the second.
        Assert.That((await channel.CallAsync("Echo", 1, patient)).IsOK, Is.True);
        Assert.That((await channel.CallAsync("Echo", 1, brief)).IsOK, Is.False);
        time.Uptime = TimeSpan.FromSeconds(6);
        for (int call = 0; call < 10; call++)
        {
            Assert.That((await channel.CallAsync("Echo", 1, patient)).IsOK, Is.True);
        }
    }

    [Test]
    public async Task Server_ThatAnswersAProbe_IsNotPassedOver()
    {
        await using TestServer server = await TestServer.StartAsync();
        var time = new ShiftedTime();
        using var endpoint = new EtcdEndpoint(
            server.Uri, new EtcdChannelOptions { Endpoints = [server.Uri], Time = time });
        var wait = new Method<byte[], byte[]>(MethodType.Unary, TestServer.Service, "Wait", Bytes, Bytes);
        CallOptions brief = new(deadline: DateTime.UtcNow.AddMilliseconds(200));
        Assert.That(
            async () => await endpoint.Invoker.AsyncUnaryCall(wait, null, brief, []), Throws.TypeOf<RpcException>());
        time.Uptime = TimeSpan.FromSeconds(6);
        Assert.That(() => endpoint.IsSkipped, Is.False.After(30_000, 10));
    }

    /// <summary>A connection to a machine that is off takes seconds to fail, and no call should wait again.</summary>
    [Test]
    public async Task Server_ThatWasUnreachable_IsSkippedUntilItAnswers()
    {
        string path = Path.Combine(Path.GetTempPath(), $"keelson-{Guid.NewGuid():N}.sock");
        var address = new Uri($"unix://{path}");
        var time = new ShiftedTime();
        using var endpoint = new EtcdEndpoint(address, new EtcdChannelOptions { Endpoints = [address], Time = time });
        var echo = new Method<byte[], byte[]>(MethodType.Unary, TestServer.Service, "Echo", Bytes, Bytes);
        Assert.That(
            async () => await endpoint.Invoker.AsyncUnaryCall(echo, null, default, []), Throws.TypeOf<RpcException>());
        time.Uptime = TimeSpan.FromHours(1);
        Assert.That(endpoint.IsSkipped, Is.True);

        await using TestServer server = await TestServer.StartAsync(new() { Listen = [ListenAddress.Unix(path)] });
        Assert.That(() => endpoint.IsSkipped, Is.False.After(30_000, 10));
    }

    [Test]
    public async Task Writes_BesideAServerThatDropsPackets_GoToTheOthers()
    {
        // Linux drops connection requests while the backlog is full, which takes one more than its size (listen(2)).
        using var full = new TcpListener(IPAddress.Loopback, 0);
        full.Start(backlog: 0);
        using var waiting = new TcpClient();
        await waiting.ConnectAsync((IPEndPoint)full.LocalEndpoint);
        await using TestServer server = await TestServer.StartAsync();
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [new Uri($"http://{full.LocalEndpoint}"), server.Uri],
            ConnectTimeout = TimeSpan.FromSeconds(1),
        });
        // Half of them wait for that server. One after the other, they would need 30 seconds to give up.
        EtcdCallOptions write = new() { Retry = RetryRule.IfNeverSent, Timeout = TimeSpan.FromSeconds(15) };
        RpcStatus[] statuses = await Task.WhenAll(
            Enumerable.Range(0, 60).Select(async _ => (await channel.CallAsync("Echo", 1, write)).Status));
        Assert.That(statuses, Is.All.EqualTo(RpcStatus.OK));
    }
}
