using System.Collections.Concurrent;
using System.Text;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.GarbageCollection;

/// <summary>
/// Goal: a kind that leaves discovery costs no objects, and leaves none behind. Method: boats are custom resources,
/// which the controllers see as an aggregated API that can go down.
/// </summary>
[Category("Long")]
public sealed class VanishingKindTests
{
    private const string Space = "harbour";
    private const string Group = "boats.example.com";

    private readonly ConcurrentDictionary<string, bool> _seen = new();
    private TestCluster _cluster = null!;
    private volatile bool _isDown;

    private ApiClient Client => _cluster.Client;

    [SetUp]
    public async Task StartAsync()
    {
        _isDown = false;
        _seen.Clear();
        _cluster = await TestCluster.StartAsync(interference: new Interference { Refuse = Refuse, Listed = Listed });
        await DefineAsync("boat");
    }

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task OwnerThatOrphans_WhileItsDependentsApiIsDown_Waits()
    {
        ConfigMap owner = await _cluster.CreateAsync(new ConfigMap { Metadata = { Name = "owner" } }, Space);
        KubernetesObject boat = await CreateBoatAsync(owner);
        _isDown = true;
        await DefineAsync("raft");
        await Client.DeleteAsync<ConfigMap>(Space, "owner", new DeleteOptions { PropagationPolicy = "Orphan" });
        await TestCluster.UntilAsync("the collector acts", async () =>
            _seen.ContainsKey("Patch boats") || await Client.FindAsync<ConfigMap>(Space, "owner") is null);
        Assert.That(await Client.FindAsync<ConfigMap>(Space, "owner"), Is.Not.Null);

        _isDown = false;
        await TestCluster.UntilAsync("the owner is gone", async () =>
            await Client.FindAsync<ConfigMap>(Space, "owner") is null);
        Assert.That((await ListAsync(boat.Kind)).Single().Metadata.OwnerReferences, Is.Null.Or.Empty);
    }

    [Test]
    public async Task Namespace_WithObjectsOfAnApiThatIsDown_Goes()
    {
        await CreateBoatAsync(await _cluster.CreateAsync(new ConfigMap { Metadata = { Name = "owner" } }, Space));
        _isDown = true;
        await DefineAsync("raft");
        await Client.DeleteAsync<Namespace>("", Space);
        await TestCluster.UntilAsync("the namespace is gone", async () =>
            await Client.FindAsync<Namespace>("", Space) is null);
    }

    private Status? Refuse(ApiRequest request)
    {
        if (!_isDown || request.Kind.Group != Group)
        {
            return null;
        }

        _seen[$"{request.Verb} {request.Kind.Plural}"] = true;
        return new Status { Code = 503, Reason = "ServiceUnavailable" };
    }

    private void Listed(ListRequest request, IReadOnlyList<KubernetesObject> items)
    {
        _seen[$"List {request.Kind.Plural}"] = true;
        if (_isDown && items.OfType<APIGroupDiscovery>().FirstOrDefault(IsOfBoats) is { } group)
        {
            group.Versions = [new APIVersionDiscovery { Version = "v1", Freshness = "Stale" }];
        }
    }

    private static bool IsOfBoats(APIGroupDiscovery group) => group.Metadata.Name == Group;

    /// <summary>Returns when the controllers have found the kind, and so have made a discovery.</summary>
    private async Task DefineAsync(string name)
    {
        CustomResourceDefinition definition = Samples.Read<CustomResourceDefinition>(name, $$"""
            'spec':{'group':'{{name}}s.example.com','scope':'Namespaced',
            'names':{'plural':'{{name}}s','kind':'{{char.ToUpperInvariant(name[0])}}{{name[1..]}}'},
            'versions':[{'name':'v1','served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'} } }]}
            """);
        definition.Metadata = new ObjectMeta { Name = $"{name}s.{name}s.example.com" };
        await Client.CreateAsync(definition);
        await TestCluster.UntilAsync($"{name}s are read", () => Task.FromResult(_seen.ContainsKey($"List {name}s")));
    }

    private async Task<KubernetesObject> CreateBoatAsync(ConfigMap owner)
    {
        using HttpMessageInvoker http = _cluster.Server.ConnectPlainly();
        using var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(new Uri(_cluster.Server.Address), $"/apis/{Group}/v1/namespaces/{Space}/boats"));
        string json = $$"""
            {"apiVersion":"{{Group}}/v1","kind":"Boat","metadata":{"name":"a","ownerReferences":[
            {"apiVersion":"v1","kind":"ConfigMap","name":"{{owner.Metadata.Name}}","uid":"{{owner.Metadata.Uid}}"}]} }
            """;
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.SendAsync(request, CancellationToken.None);
        response.EnsureSuccessStatusCode();
        return (await ListAsync((await Client.DiscoverAsync()).Single(static kind => kind.Group == Group))).Single();
    }

    private async Task<IReadOnlyList<KubernetesObject>> ListAsync(KindDescription kind) =>
        (await Client.Connection.ListAsync(new ListRequest(kind), CancellationToken.None)).Items;
}
