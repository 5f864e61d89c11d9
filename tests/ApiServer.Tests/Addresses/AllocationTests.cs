using System.Text.Json.Nodes;
using static Keelson.ApiServer.Tests.Addresses.TestServices;

namespace Keelson.ApiServer.Tests.Addresses;

/// <summary>Goal: a service has its addresses and node ports exactly as long as it names them.</summary>
public sealed class AllocationTests
{
    private const string Ranges = "/apis/networking.k8s.io/v1/servicecidrs";
    private const string Named = "'type':'NodePort','clusterIP':'10.96.0.9','ports':[{'port':80,'nodePort':30001}]";
    private const string Dual = $"'ipFamilyPolicy':'RequireDualStack',{Plain}";

    private TestApiServer _server = null!;
    private TestServices _services = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync(Small("10.96.0.0/28", "fd00:10:96::/112"));
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"harbour"}}""");
        _services = new TestServices(_server, "harbour");
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TearDown]
    public async Task DeleteAll()
    {
        await _services.DeleteAsync("");
        Assert.That(await _services.ReadParentsAsync(), Is.Empty);
    }

    [Test]
    public async Task Create_WithoutAnAddress_GetsOneInTheSameRevision()
    {
        JsonNode service = await _services.CreateAsync("web", Plain);
        JsonNode address = await _services.ReadAsync($"{TestServices.Addresses}/{AddressesOf(service).Single()}");
        Assert.That((string?)address["spec"]!["parentRef"]!["name"], Is.EqualTo("web"));
        Assert.That(VersionOf(address), Is.EqualTo(VersionOf(service)));
        Assert.That((string?)address["metadata"]!["managedFields"]?[0]!["manager"], Is.EqualTo("kube-apiserver"));
    }

    [TestCase(Named, "provided IP is already allocated")]
    [TestCase($"'clusterIP':'010.096.000.009',{Plain}", "provided IP is already allocated")]
    [TestCase($"'clusterIP':'10.96.0.0',{Plain}", "does not match the current range")]
    [TestCase($"'clusterIP':'10.96.0.15',{Plain}", "does not match the current range")]
    [TestCase($"'clusterIP':'10.96.0.16',{Plain}", "does not match the current range")]
    [TestCase("'type':'NodePort','ports':[{'port':1,'nodePort':30001}]", "provided port is already allocated")]
    [TestCase("'type':'NodePort','ports':[{'port':1,'nodePort':30008}]", "valid ports is 30000-30007")]
    [TestCase($"'type':'LoadBalancer','externalTrafficPolicy':'Local','healthCheckNodePort':30001,{Plain}",
        "HealthCheck NodePort 30001: provided port is already allocated")]
    public async Task Create_NamingWhatIsNotFree_IsRefused(string spec, string message)
    {
        await _services.CreateAsync("first", Named);
        Assert.That(await _services.RefusalAsync("second", spec), Does.Contain(message));
    }

    [Test]
    public async Task Create_ThatStoresNothing_TakesNothing()
    {
        await _services.CreateAsync("dry", Named, "?dryRun=All");
        Assert.That(await _services.RefusalAsync("bad", $"{Named},'sessionAffinity':'X'"), Does.Contain("Affinity"));
        await _services.CreateAsync("there", "'clusterIP':'None'");
        Assert.That(await _services.RefusalAsync("there", Named), Does.Contain("already exists"));
        await _services.CreateAsync("real", Named);
        await _services.DeleteAsync("real?dryRun=All");
        Assert.That(await _services.ReadParentsAsync(), Has.Count.EqualTo(1).And.ContainValue("real"));
    }

    [Test]
    public async Task Range_ThatIsFull_GoesOnInAnotherServiceCIDR()
    {
        await Task.WhenAll(Enumerable.Range(0, 13).Select(index => _services.CreateAsync($"s{index}", Plain)));
        Assert.That(await _services.RefusalAsync("more", Plain), Does.Contain("range is full"));
        await _server.SendAsync(
            HttpMethod.Post, Ranges, """{"metadata":{"name":"more"},"spec":{"cidrs":["10.97.0.0/30"]}}""");
        Assert.That(AddressesOf(await _services.CreateAsync("more", Plain)).Single(), Does.Match(@"^10\.97\.0\.[12]$"));
        await _server.SendAsync(HttpMethod.Delete, $"{Ranges}/more");
        Assert.That(await _services.RefusalAsync("most", Plain), Does.Contain("range is full"));
    }

    [Test]
    public async Task Type_Changed_TakesAndReturnsWhatItNeeds()
    {
        await _services.CreateAsync("web", "'type':'ExternalName','externalName':'a.b'," + Plain);
        JsonNode balanced =
            await _services.PatchAsync("web", "{'spec':{'type':'LoadBalancer','externalTrafficPolicy':'Local'}}");
        Assert.That(PortsOf(balanced), Has.Count.EqualTo(2).And.Unique);
        JsonNode again = await _services.PatchAsync(
            "web", $"{{'spec':{{'clusterIP':null,'clusterIPs':null,'healthCheckNodePort':null,{Plain}}}}}");
        Assert.That(VersionOf(again), Is.EqualTo(VersionOf(balanced)));

        await _services.PatchAsync("web", "{'spec':{'type':'ExternalName'}}");
        string ports = string.Join(',', Enumerable.Range(1, 8).Select(static n => $"{{'name':'p{n}','port':{n}}}"));
        await _services.CreateAsync(
            "heir", $"'type':'NodePort','clusterIP':'{AddressesOf(balanced)[0]}','ports':[{ports}]");
        Assert.That(await _services.RefusalAsync("more", NodePort), Does.Contain("nodePort: range is full"));
    }

    [Test]
    public async Task Ports_OfOneNumber_ShareANodePort() => Assert.That(
        PortsOf(await _services.CreateAsync(
            "dns", "'type':'NodePort','ports':[{'name':'a','port':53},{'name':'b','port':53,'protocol':'UDP'}]"))
            .Distinct(),
        Has.Exactly(1).Items);

    [Test]
    public async Task Delete_WithAFinalizer_ReturnsAllWhenThatIsRemoved()
    {
        await _services.CreateAsync("web", Named);
        await _services.PatchAsync("web", "{'metadata':{'finalizers':['example.com/wait']}}");
        await _services.DeleteAsync("web");
        Assert.That(await _services.RefusalAsync("heir", Named), Does.Contain("already allocated"));
        await _services.PatchAsync("web", "{'metadata':{'finalizers':null}}");
        await _services.CreateAsync("heir", Named);
    }

    [Test]
    public async Task IPAddress_OfALivingService_CannotBeDeleted()
    {
        await _services.CreateAsync("web", Named);
        (int code, _) = await _server.SendAsync(HttpMethod.Delete, $"{TestServices.Addresses}/10.96.0.9");
        Assert.That(code, Is.EqualTo(403));
    }

    [Test]
    public async Task DualStack_Addresses_AppearInRevisionsOfTheirOwn()
    {
        List<string> addresses = AddressesOf(await _services.CreateAsync("web", $"'ipFamilies':['IPv6'],{Dual}"));
        Assert.That(addresses[0], Does.StartWith("fd00:10:96::"));
        JsonNode[] objects =
            await Task.WhenAll(addresses.Select(address => _services.ReadAsync($"{TestServices.Addresses}/{address}")));
        Assert.That(objects.Select(VersionOf).Distinct(), Has.Exactly(2).Items);
    }

    [Test]
    public async Task DualStack_Policy_AddsAndReturnsTheSecondAddress()
    {
        string first = AddressesOf(await _services.CreateAsync("web", Plain)).Single();
        JsonNode dual = await _services.PatchAsync("web", "{'spec':{'ipFamilyPolicy':'PreferDualStack'}}");
        Assert.That(AddressesOf(dual), Has.Count.EqualTo(2));
        Assert.That((await _services.ReadParentsAsync()).Keys, Is.EquivalentTo(AddressesOf(dual)));
        JsonNode single = await _services.PatchAsync("web", "{'spec':{'ipFamilyPolicy':'SingleStack'}}");
        Assert.That(AddressesOf(single), Is.EqualTo([first]));
        Assert.That((await _services.ReadParentsAsync()).Keys, Is.EqualTo([first]));
    }

    private static string VersionOf(JsonNode value) => (string)value["metadata"]!["resourceVersion"]!;
}
