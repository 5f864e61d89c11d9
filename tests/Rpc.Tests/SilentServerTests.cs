using System.Net.Sockets;
using Grpc.Core;
using Keelson.Etcd.Client;

namespace Keelson.Rpc.Tests;

/// <summary>One of several servers accepts connections and does not answer, as a process that stands still.</summary>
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
        time.Shift = TimeSpan.FromSeconds(6);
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
        time.Shift = TimeSpan.FromSeconds(6);
        Assert.That(() => endpoint.IsSkipped, Is.False.After(30_000, 10));
    }

    private sealed class ShiftedTime : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override long GetTimestamp() =>
            base.GetTimestamp() + (long)(Shift.TotalSeconds * TimestampFrequency);
    }
}
