using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer;
using Keelson.Processes;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Discovery;

/// <summary>Members that nobody named find each other.</summary>
[Category("Long")]
public sealed class ClusterDiscoveryTests
{
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-discovery-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    [RetryOnTakenPort]
    public async Task Member_NamedByTheDns_HasTheUrlOfItsRecord()
    {
        int port = LoopbackPort.FindFree();
        using var dns = new SmallDnsServer("_etcd-server-test._tcp.example.com", ("localhost", port));
        StoreServerOptions options = OptionsOf("a", port) with
        {
            DiscoverySrv = "example.com",
            DiscoverySrvName = "test",
            DiscoveryNameServer = dns.EndPoint,
        };
        await using (StoreNode node = await StartAsync(options))
        {
            Assert.That(await ListAsync(node), Is.EqualTo($"a=http://localhost:{port}"));
        }

        // The DNS is not asked again.
        dns.Dispose();
        await using (StoreNode again = await StartAsync(options))
        {
            Assert.That(await ListAsync(again), Is.EqualTo($"a=http://localhost:{port}"));
        }

        await using StoreNode renamed = await StartAsync(options with { Name = "b" });
        Assert.That(await ListAsync(renamed), Is.EqualTo($"b=http://localhost:{port}"));
    }

    // Such a machine has no network but loopback.
    [Test]
    public void Dns_WhereNoNameServerIsKnown_IsTheMachineItself() =>
        Assert.That(NameRecords.FindServers("/dev/null").Single().Address, Is.EqualTo("127.0.0.1"));

    [Test]
    [RetryOnTakenPort]
    public async Task Members_AtADiscoveryService_FormACluster()
    {
        await using TestNode service = await TestNode.StartAsync();
        await PutAsync(service, "/_etcd/registry/new/_config/size", "2");
        var discovery = new DiscoveryOptions { Endpoints = [service.Uri.ToString()], Token = "new" };
        IEnumerable<StoreServerOptions> members = new[] { "a", "b" }.Select(
            name => OptionsOf(name, LoopbackPort.FindFree()) with { Discovery = discovery });
        StoreNode[] nodes = await Task.WhenAll(members.Select(StartAsync));
        try
        {
            Assert.That(await ListAsync(nodes[0]), Does.Contain("a=http").And.Contain("b=http"));
            StoreNode? late = await EtcdInterfaces.StartNodeAsync(
                OptionsOf("c", 1) with { Discovery = discovery }, NullLogger.Instance);
            Assert.That(late, Is.Null, "the cluster is full");
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        }
    }

    private StoreServerOptions OptionsOf(string name, int port) => new()
    {
        Name = name,
        DataDirectory = Path.Combine(_directory, name),
        ListenClientUrls = [EndpointUrl.Parse("http://127.0.0.1:0", out _)!],
        ListenPeerUrls = [Url(port)],
        InitialAdvertisePeerUrls = [Url(port)],
    };

    private static EndpointUrl Url(int port) => EndpointUrl.Parse($"http://127.0.0.1:{port}", out _)!;

    private static async Task<StoreNode> StartAsync(StoreServerOptions options)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        StoreNode? node = await EtcdInterfaces.StartNodeAsync(options, NullLogger.Instance, late.Token);
        Assert.That(node, Is.Not.Null);
        return node!;
    }

    private static async Task<string> ListAsync(StoreNode node)
    {
        using var channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri(node.Addresses[0])] });
        MemberListResponse list = (await channel.CallAsync(
            "/etcdserverpb.Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser,
            EtcdCallOptions.None)).Value!;
        return string.Join(' ', list.Members.Select(static member => $"{member.Name}={member.PeerURLs.Single()}"));
    }

    private static Task<PutResponse> PutAsync(TestNode node, string key, string value) => node.CallAsync(
        "/etcdserverpb.KV/Put",
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) },
        PutResponse.Parser);
}
