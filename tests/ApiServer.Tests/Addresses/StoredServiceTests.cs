using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Storage;
using Keelson.Etcd;
using Keelson.StoreServer;
using static Keelson.ApiServer.Tests.Addresses.TestServices;

namespace Keelson.ApiServer.Tests.Addresses;

/// <summary>Goal: what a store holds when a server starts, or after one has failed, is put in order.</summary>
[Category("Long")]
public sealed class StoredServiceTests
{
    private const string Twin = "'type':'NodePort','clusterIP':'10.96.0.9','ports':[{'port':80,'nodePort':30001}]";
    private const string Dual = "'ipFamilyPolicy':'RequireDualStack'," + Plain;

    private string _directory = null!;
    private StoreNode _node = null!;

    private IKeyValueStore Store => _node.KeyValues!;

    [SetUp]
    public async Task StartStore()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-services-").FullName;
        _node = await TestApiServer.StartStoreAsync(_directory);
    }

    [TearDown]
    public async Task StopStore()
    {
        await _node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Start_OverServicesWithoutAddresses_GivesThemWhatNoOtherNames()
    {
        string[] names = [.. Enumerable.Range(0, 12).Select(static index => $"a{index}")];
        await Task.WhenAll(names.Select((name, index) => StoreAsync(name, index < 7 ? NodePort : Plain)));
        await StoreAsync("twin", Twin);
        await StoreAsync("headless", "'clusterIP':'None','selector':{'a':'b'}");
        await using TestApiServer server = await TestApiServer.StartAsync(Small("10.96.0.0/27"), Store);
        var services = new TestServices(server);
        JsonNode[] all = await Task.WhenAll(names.Append("twin").Select(services.GetAsync));
        Assert.That(all.SelectMany(AddressesOf), Is.EquivalentTo((await services.ReadParentsAsync()).Keys));
        Assert.That(all.SelectMany(AddressesOf).Distinct(), Has.Exactly(13).Items);
        Assert.That(all.SelectMany(PortsOf), Is.EquivalentTo(Enumerable.Range(30000, 8)));
        Assert.That((AddressesOf(all[^1])[0], PortsOf(all[^1])[0]), Is.EqualTo(("10.96.0.9", 30001)));
        Assert.That((string?)(await services.GetAsync("headless"))["spec"]!["ipFamilies"]![0], Is.EqualTo("IPv4"));
    }

    [TestCase("first", "second")]
    [TestCase("second", "first")]
    public async Task Start_OverServicesThatNameTheSame_KeepsItUntilBothAreGone(string early, string late)
    {
        await StoreAsync("first", Twin);
        await StoreAsync("second", Twin);
        await using TestApiServer server = await TestApiServer.StartAsync(Small(), Store);
        var services = new TestServices(server);
        await services.DeleteAsync(early);
        Assert.That((await services.ReadParentsAsync())["10.96.0.9"], Is.EqualTo(late));
        Assert.That(
            await services.RefusalAsync("third", "'type':'NodePort','ports':[{'port':80,'nodePort':30001}]"),
            Does.Contain("already allocated"));
        await services.DeleteAsync(late);
        await services.CreateAsync("third", Twin);
    }

    [TestCase("'type':'NodePort','clusterIP':'1.2.3.4','ports':[{'port':80,'nodePort':8080}]", "^1.2.3.4 8080$")]
    [TestCase($"'clusterIP':'fd00::1',{Plain}", "^fd00::1$")]
    [TestCase($"'clusterIP':'10.96.0.1',{Plain}", "^10.96.0.1$")]
    [TestCase($"'ipFamilies':['IPv6'],{Plain}", "^$")]
    [TestCase(Dual, @"^10\.96\.0\.\d+$")]
    public async Task Start_OverAServiceThatWouldBeRefusedToday_KeepsItChangeable(string spec, string claims)
    {
        await StoreAsync("old", spec);
        await using TestApiServer server = await TestApiServer.StartAsync(Small(), Store);
        var services = new TestServices(server);
        JsonNode old = await services.PatchAsync("old", "{'spec':{'selector':{'a':'b'}}}");
        Assert.That(string.Join(' ', AddressesOf(old).Concat<object>(PortsOf(old).Cast<object>())), Does.Match(claims));
        Assert.That(AddressesOf(await services.GetAsync("kubernetes")).Except(AddressesOf(old)), Is.Not.Empty);
        await services.DeleteAsync("old");
        Assert.That(await services.ReadParentsAsync(), Is.Empty);
    }

    [Test]
    public async Task Start_OverMoreServicesThanAddresses_Succeeds()
    {
        await Task.WhenAll(Enumerable.Range(0, 8).Select(index => StoreAsync($"a{index}", Plain)));
        await using TestApiServer server = await TestApiServer.StartAsync(Small("10.96.0.0/29"), Store);
        var services = new TestServices(server);
        Assert.That(AddressesOf(await services.GetAsync("kubernetes")), Is.EqualTo(["10.96.0.1"]));
        Assert.That(await services.ReadParentsAsync(), Has.Count.EqualTo(5));
    }

    [Test]
    public async Task Start_AfterAnotherServerDeletedAService_FreesWhatItHad()
    {
        await using (TestApiServer first = await TestApiServer.StartAsync(Small(), Store))
        {
            await new TestServices(first).CreateAsync("gone", Twin);
        }

        await Store.DeleteRangeAsync(new DeleteRangeCommand(KeyBounds.Single(KeyOf("gone"))), default);
        await using TestApiServer server = await TestApiServer.StartAsync(Small(), Store);
        await new TestServices(server).CreateAsync("heir", Twin);
    }

    [TestCase("10.97.0.0/28", """["10.96.0.0/28"]""")]
    [TestCase("10.96.0.0/28,fd00::/112", """["10.96.0.0/28","fd00::/112"]""")]
    public async Task Start_WithOtherRanges_CanOnlyAddAFamily(string ranges, string expected)
    {
        await (await TestApiServer.StartAsync(Small(), Store)).DisposeAsync();
        await using TestApiServer server = await TestApiServer.StartAsync(Small(ranges.Split(',')), Store);
        JsonNode range = await new TestServices(server).ReadAsync("/apis/networking.k8s.io/v1/servicecidrs/kubernetes");
        Assert.That(range["spec"]!["cidrs"]!.ToJsonString(), Is.EqualTo(expected));
    }

    [Test]
    public async Task DualStack_WhoseServerLosesTheAnswer_HasBothAddresses()
    {
        IKeyValueStore losing = UnknownOutcomeTests.LosingStore.Over(Store);
        await using TestApiServer server = await TestApiServer.StartAsync(Small("10.96.0.0/28", "fd00::/112"), losing);
        var services = new TestServices(server);
        ((UnknownOutcomeTests.LosingStore)losing).Lost = 0;
        Assert.That((await services.TryCreateAsync("web", Dual)).Code, Is.EqualTo(500));
        ((UnknownOutcomeTests.LosingStore)losing).Lost = int.MaxValue;

        List<string> addresses = AddressesOf(await services.GetAsync("web"));
        Assert.That(
            await services.RefusalAsync("other", $"'clusterIP':'{addresses[1]}',{Plain}"),
            Does.Contain("already allocated"));
        Assert.That((await services.ReadParentsAsync()).Keys, Is.EquivalentTo(addresses));
    }

    [Test]
    public async Task Certificate_OfTheServer_NamesTheFirstAddress()
    {
        string file = "";
        await using TestApiServer server = await TestApiServer.StartAsync(
            options =>
            {
                file = Path.Combine(options.DataDirectory, "pki", "serving.crt");
                return Small("10.97.0.16/28")(options);
            },
            Store);
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(file));
        Assert.That(certificate.MatchesHostname("10.97.0.17"), Is.True);
    }

    private static byte[] KeyOf(string name) => Encoding.UTF8.GetBytes($"/registry/services/specs/default/{name}");

    private async Task StoreAsync(string name, string spec)
    {
        string text = "{'kind':'Service','apiVersion':'v1',"
            + $"'metadata':{{'name':'{name}','namespace':'default','uid':'{name}'}},'spec':{{{spec}}}}}";
        var put = new PutCommand(KeyOf(name), Encoding.UTF8.GetBytes(text.Replace('\'', '"')));
        Assert.That((await Store.PutAsync(put, default)).IsOK, Is.True);
    }
}
