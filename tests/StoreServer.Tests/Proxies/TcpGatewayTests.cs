using System.Net;
using Keelson.EtcdServer.Proxies;
using Keelson.Processes;
using Keelson.StoreServer.Tests.Discovery;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Proxies;

internal sealed class TcpGatewayTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Test]
    public async Task Connection_WhoseFirstMemberIsGone_ReachesTheNext()
    {
        await using TestNode node = await TestNode.StartAsync();
        ProxyTarget[] targets = [At(LoopbackPort.FindFree()), new(node.Uri)];
        await using TcpGateway gateway = await TcpGateway.StartAsync(
            new IPEndPoint(IPAddress.Loopback, 0), targets, Minute, NullLogger.Instance);
        Assert.That(await node.Http.GetStringAsync(new Uri($"http://{gateway.EndPoint}/health")), Does.Contain("true"));
    }

    [Test]
    public void Gateway_ThatLeadsToItself_IsRefused() => Assert.That(
        () => TcpGateway.StartAsync(new IPEndPoint(IPAddress.Loopback, 7), [At(7)], Minute, NullLogger.Instance),
        Throws.InstanceOf<IOException>().With.Message.Contains("on which this proxy listens"));

    [Test]
    public void Members_AreTriedByPriorityAndWeight_AndThoseThatFailedLast()
    {
        ProxyTarget[] targets = [At(1) with { Priority = 1 }, At(2) with { Weight = 2 }, At(3)];
        var choice = new TargetSelector(targets, Minute, TimeProvider.System);
        Assert.That($"{Order(choice)} {Order(choice)} {Order(choice)}", Is.EqualTo("231 231 321"));
        choice.NoteFailed(targets[1]);
        Assert.That(Order(choice), Is.EqualTo("312"));
        choice.NoteReached(targets[1]);
        Assert.That(Order(choice), Is.EqualTo("231"));
    }

    [Test]
    public async Task Member_FromTheDnsWithoutACertificate_CountsOnlyOnDemand()
    {
        using var dns = new SmallDnsServer("_etcd-client._tcp.example.com", ("localhost", 2379));
        var discovery = new ProxyDiscovery("example.com", "") { NameServer = dns.EndPoint };
        Assert.That(
            () => discovery.FindAsync(NullLogger.Instance, default),
            Throws.InstanceOf<IOException>().With.Message.Contains("--insecure-discovery"));
        IReadOnlyList<ProxyTarget> found =
            await (discovery with { IsInsecure = true }).FindAsync(NullLogger.Instance, default);
        Assert.That(found.Single().Url, Is.EqualTo(new Uri("http://localhost:2379")));
    }

    private static ProxyTarget At(int port) => new(new Uri($"http://127.0.0.1:{port}"));

    private static string Order(TargetSelector choice) =>
        string.Concat(choice.Order().Select(static each => each.Url.Port));
}
