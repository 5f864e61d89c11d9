using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Client.Caches;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests;

/// <summary>Goal: a class becomes a kind that a server accepts and enforces, and its objects can be applied.</summary>
public sealed partial class CustomKindTests
{
    private TestServer _server = null!;
    private ApiClient _client = null!;

    private enum Rig
    {
        Sloop,
        Ketch,
    }

    [OneTimeSetUp]
    public async Task Install()
    {
        _server = await TestServer.StartAsync();
        _client = _server.Connect();
        await _client.InstallAsync(Ferry.Describe());
    }

    [OneTimeTearDown]
    public async Task Stop() => await _server.DisposeAsync();

    [Test]
    public async Task Object_WithEverySortOfField_ComesBackAsItWasSent()
    {
        var spec = new Plan("Åse <1>", Crew: 3, Rig.Ketch)
        {
            Stops = [new() { Port = "a", Due = DateTimeOffset.UnixEpoch }],
            Cargo = new() { ["tea"] = 1.5, ["rum"] = 2 },
            Tender = new Plan("small") { Seal = [1, 2] },
            Notes = JsonElement.Parse("""{"any":[1]}"""),
        };
        var sent = new Ferry { Metadata = { Name = "whole" }, Spec = spec };
        Ferry stored = await _client.CreateAsync(sent);
        sent.Metadata = stored.Metadata;
        Assert.That(stored.DeepEquals(sent) && stored.Clone().DeepEquals(sent), Is.True);
        sent.Spec.Cargo!["tea"] = 2;
        Assert.That(stored.DeepEquals(sent), Is.False);
        Assert.That(Ferry.Definition.Plural, Is.EqualTo("ferries"));
    }

    [TestCase("{}", "spec.name: Required value")]
    [TestCase("""{"name":"far too long a name"}""", "spec.name: Too long")]
    [TestCase("""{"name":"a","crew":0}""", "spec.crew: Invalid value: 0")]
    [TestCase("""{"name":"a","rig":"Yawl"}""", "supported values: \"Sloop\", \"Ketch\"")]
    [TestCase("""{"name":"a","stops":[{"port":"A"}]}""", "should match '^[a-z]+$'")]
    public void Spec_ThatTheClassForbids_IsRefused(string spec, string why)
    {
        var request = new ApiRequest(ApiVerb.Patch, Ferry.Definition)
        {
            Name = "wrong",
            PatchType = PatchType.Apply,
            FieldManager = "m",
            Patch = Encoding.UTF8.GetBytes(
                $$"""{"apiVersion":"sea.test/v1","kind":"Ferry","metadata":{"name":"wrong"},"spec":{{spec}} }"""),
        };
        Assert.That(
            () => _client.Connection.SendAsync(request, default),
            Throws.TypeOf<ApiException>().With.Message.Contains(why));
    }

    [Test]
    public async Task Managers_ShareAListWithKeys_AndConflictOverAValue()
    {
        static Ferry Wanting(string name, string port) =>
            new() { Metadata = { Name = "shared" }, Spec = new Plan(name) { Stops = [new() { Port = port }] } };
        await _client.ApplyAsync(Wanting("a", "dover"), "one");
        Ferry both = await _client.ApplyAsync(Wanting("a", "calais"), "two");
        Assert.That(both.Spec.Stops!.Select(static stop => stop.Port), Is.EqualTo(new[] { "dover", "calais" }));
        Assert.That(
            () => _client.ApplyAsync(Wanting("b", "calais"), "two"),
            Throws.TypeOf<ApiException>().With.Message.EndsWith("conflict with \"one\": .spec.name"));
        await _client.ApplyAsync(Wanting("b", "calais"), "two", force: true);
        Ferry reported =
            await _client.ApplyStatusAsync(new Ferry { Metadata = { Name = "shared" }, Status = new(7) }, "three");
        Assert.That((reported.Spec.Name, reported.Status?.Miles), Is.EqualTo(("b", 7)));
    }

    [Test]
    public async Task Apply_OfABuiltInKind_ClaimsOnlyWhatWasSet()
    {
        var service = new Service
        {
            Metadata = { Namespace = "default", Name = "web" },
            Spec = { Ports = [new() { Port = 80 }], AllocateLoadBalancerNodePorts = false, Type = "LoadBalancer" },
        };
        Service stored = await _client.ApplyAsync(service, "m");
        Assert.That(
            stored.Metadata.ManagedFields![0].FieldsV1!.ToString(),
            Is.EqualTo(
                """{"f:spec":{"f:allocateLoadBalancerNodePorts":{},"f:ports":"""
                + """{"k:{\"port\":80,\"protocol\":\"TCP\"}":{".":{},"f:port":{}}},"f:type":{}}}"""));
    }

    [Test]
    public void Install_OfAKindWhoseNameIsTaken_SaysSo()
    {
        CustomResourceDefinition twin = Ferry.Describe();
        (twin.Metadata.Name, twin.Spec.Names.Plural) = ("boats.sea.test", "boats");
        Assert.That(() => _client.InstallAsync(twin), Throws.TypeOf<ApiException>().With.Message.Contains("in use"));
    }

    [Test]
    public async Task CachedObject_WithoutManagedFields_KeepsItsOwnersThroughAnUpdate()
    {
        await _client.ApplyAsync(new Ferry { Metadata = { Name = "lean" }, Spec = new Plan("a") }, "one");
        await using var caches =
            new SharedInformers(_client, TimeProvider.System, NullLogger.Instance) { DropsManagedFields = true };
        SharedInformer<Ferry> ferries = caches.For<Ferry>();
        caches.Start();
        await caches.WaitForSyncAsync(CancellationToken.None);
        Ferry cached = ferries.Lister.Find("", "lean")!.Clone();
        Assert.That(cached.Metadata.ManagedFields, Is.Null);
        cached.Metadata.Labels = new() { ["a"] = "b" };
        Ferry stored = await _client.WithFieldManager("two").UpdateAsync(cached);
        Assert.That(stored.Metadata.ManagedFields!.Select(static entry => entry.Manager), Is.EqualTo(["one", "two"]));
    }

    [CustomKind<FerryJson>("sea.test/v1", IsClusterScoped = true)]
    private sealed class Ferry : CustomResource<Ferry, Plan, Log>;

    private sealed record Plan(
        [CustomField(MaxLength = 10)] string Name, [CustomField(Minimum = 1)] int Crew = 2, Rig? Rig = null)
    {
        [CustomField(ListKey = "port")]
        public List<Landing>? Stops { get; init; }

        public Dictionary<string, double>? Cargo { get; init; }

        public Plan? Tender { get; init; }

        public byte[]? Seal { get; init; }

        public JsonElement? Notes { get; init; }
    }

    private sealed class Landing
    {
        [CustomField(Pattern = "^[a-z]+$")]
        public string Port { get; set; } = "";

        public DateTimeOffset? Due { get; set; }
    }

    private sealed record Log(
        [CustomField(Maximum = 1e30)] long Miles, List<Objects.MetaV1.Condition>? Conditions = null);

    [JsonSourceGenerationOptions(UseStringEnumConverter = true)]
    [JsonSerializable(typeof(Plan)), JsonSerializable(typeof(Log))]
    private sealed partial class FerryJson : JsonSerializerContext;
}
