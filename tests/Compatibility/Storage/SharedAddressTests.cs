using System.Net;
using System.Text.Json.Nodes;
using Keelson.ApiServer;
using Keelson.ApiServer.Tests;
using Keelson.ApiServer.Tests.Addresses;
using static Keelson.ApiServer.Tests.Addresses.TestServices;

namespace Keelson.Compatibility.Storage;

/// <summary>Goal: API servers over one store, of any make, give out each address and node port once.</summary>
[TestFixture(StoreUnderTest.Embedded)]
[TestFixture(StoreUnderTest.Etcd)]
internal sealed class SharedAddressTests(string store)
{
    private const string Slice = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";
    private const string Both = $"'ipFamilyPolicy':'RequireDualStack',{NodePort}";

    private static readonly Func<ApiServerOptions, ApiServerOptions> Options = Small("10.96.0.0/28", "fd00::/124");

    [Test]
    public async Task Creates_AtOnceOnTwoServers_ShareNothingAndLoseNothing()
    {
        using var shared = new StoreUnderTest(store);
        await using TestApiServer first = await TestApiServer.StartAsync(Options, shared.Client);
        await using TestApiServer second = await TestApiServer.StartAsync(Options, first.Store);
        await first.SendAsync(HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"harbour"}}""");
        TestServices[] servers = [new(first, "harbour"), new(second, "harbour")];
        for (int round = 0; round < 3; round++)
        {
            (int Code, JsonNode Body)[] responses = await Task.WhenAll(
                Enumerable.Range(0, 20).Select(index => servers[index % 2].TryCreateAsync($"s{index}", Both)));
            JsonNode[] created =
                [.. responses.Where(static entry => entry.Code == 201).Select(static entry => entry.Body)];
            Assert.That(created.SelectMany(PortsOf), Is.EquivalentTo(Enumerable.Range(30000, 8)));
            List<string> addresses = [.. created.SelectMany(AddressesOf)];
            Assert.That(addresses, Has.Count.EqualTo(16));
            Assert.That(addresses, Is.EquivalentTo((await servers[0].ReadParentsAsync()).Keys));

            await Task.WhenAll(servers.Select(static server => server.DeleteAsync("")));
            Assert.That(await servers[1].ReadParentsAsync(), Is.Empty);
        }
    }

    [Test]
    public async Task Endpoints_OfKubernetes_AreTheServersThatLive()
    {
        using var shared = new StoreUnderTest(store);
        await using TestApiServer first = await TestApiServer.StartAsync(store: shared.Client);
        int port = first.Admin.BaseAddress!.Port;
        var services = new TestServices(first);
        await using (await TestApiServer.StartAsync(
            options => options with { Listen = new IPEndPoint(IPAddress.Parse("127.0.0.2"), port) }, first.Store))
        {
            Assert.That(await ReadEndpointsAsync(services), Is.EqualTo([$"127.0.0.1:{port}", $"127.0.0.2:{port}"]));
        }

        Assert.That(await ReadEndpointsAsync(services), Is.EqualTo([$"127.0.0.1:{port}"]));
    }

    private static async Task<string[]> ReadEndpointsAsync(TestServices services)
    {
        JsonNode slice = await services.ReadAsync(Slice);
        JsonNode port = slice["ports"]![0]!["port"]!;
        return [.. slice["endpoints"]!.AsArray().Select(item => $"{item!["addresses"]![0]}:{port}")];
    }
}
