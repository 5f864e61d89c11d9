using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: objects of every kind can be created, read, changed and deleted as in Kubernetes.</summary>
public sealed class KindTableTests
{
    private static readonly ServedKinds Served = KindTable.Create(TimeProvider.System);

    private TestApiServer _server = null!;

    /// <summary>Bindings are not stored, and the server changes definitions and flow schemas at once.</summary>
    private static IEnumerable<KindDescription> Kinds => Served.All.Select(kind => kind.Description)
        .Where(kind => kind.Name is not ("Binding" or "CustomResourceDefinition" or "FlowSchema"));

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Kinds))]
    public async Task Object_OfEveryKind_LivesItsLife(KindDescription kind)
    {
        string all = PathOf(kind);
        string one = $"{all}/{KindSamples.NameFor(kind)}";
        JsonNode created = await ExpectAsync(201, HttpMethod.Post, all, KindSamples.Create(kind));
        Assert.That((await ExpectAsync(200, HttpMethod.Get, one)).ToJsonString(), Is.EqualTo(created.ToJsonString()));

        JsonNode list = await ExpectAsync(200, HttpMethod.Get, all);
        Assert.That((string?)list["kind"], Is.EqualTo($"{kind.Name}List"));
        Assert.That(list["items"]!.AsArray().Select(item => (string?)item!["metadata"]!["uid"]),
            Does.Contain((string?)created["metadata"]!["uid"]));

        created["metadata"]!["labels"] = new JsonObject { ["tier"] = "front" };
        JsonNode updated = await ExpectAsync(200, HttpMethod.Put, one, created);
        Assert.That((string?)updated["metadata"]!["labels"]!["tier"], Is.EqualTo("front"));
        if (kind.Subresources.Contains("status"))
        {
            await CheckStatusAsync(one, updated);
        }

        await ExpectAsync(200, HttpMethod.Delete, one);
    }

    [TestCase("", "nodes", "/registry/minions/a")]
    [TestCase("", "services", "/registry/services/specs/default/a")]
    [TestCase("", "endpoints", "/registry/services/endpoints/default/a")]
    [TestCase("", "replicationcontrollers", "/registry/controllers/default/a")]
    [TestCase("", "namespaces", "/registry/namespaces/a")]
    [TestCase("networking.k8s.io", "ingresses", "/registry/ingress/default/a")]
    [TestCase("networking.k8s.io", "ingressclasses", "/registry/ingressclasses/a")]
    [TestCase("coordination.k8s.io", "leases", "/registry/leases/default/a")]
    [TestCase("apiextensions.k8s.io", "customresourcedefinitions",
        "/registry/apiextensions.k8s.io/customresourcedefinitions/a")]
    public void Key_OfAnObject_IsKubeApiServers(string group, string plural, string key)
    {
        KindDescription kind = Scheme.Kinds.First(kind => kind.Group == group && kind.Plural == plural);
        byte[] found = ObjectKeys.Of(kind, kind.IsNamespaced ? "default" : "", "a");
        Assert.That(System.Text.Encoding.UTF8.GetString(found), Is.EqualTo(key));
    }

    private static string PathOf(KindDescription kind)
    {
        string root = kind.Group.Length == 0 ? $"/api/{kind.Version}" : $"/apis/{kind.ApiVersion}";
        return kind.IsNamespaced ? $"{root}/namespaces/default/{kind.Plural}" : $"{root}/{kind.Plural}";
    }

    /// <summary>Updates of the status do not change the spec, and vice versa.</summary>
    private async Task CheckStatusAsync(string one, JsonNode current)
    {
        JsonNode other = current.DeepClone();
        other["spec"] = new JsonObject();
        JsonNode after = await ExpectAsync(200, HttpMethod.Put, $"{one}/status", other);
        Assert.That(after["spec"]?.ToJsonString(), Is.EqualTo(current["spec"]?.ToJsonString()));
        Assert.That((await ExpectAsync(200, HttpMethod.Get, $"{one}/status")).ToJsonString(),
            Is.EqualTo(after.ToJsonString()));
    }

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, JsonNode? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body?.ToJsonString());
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
