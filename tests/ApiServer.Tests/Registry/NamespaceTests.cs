using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>
/// Goal: no object exists outside of a namespace, and none remains in a deleted one (apiserver,
/// pkg/admission/plugin/namespace/lifecycle, and kubernetes, pkg/registry/core/namespace).
/// </summary>
public sealed class NamespaceTests
{
    private const string Namespaces = "/api/v1/namespaces";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("default", true)]
    [TestCase("kube-system", true)]
    [TestCase("kube-public", true)]
    [TestCase("kube-node-lease", false)]
    public async Task SystemNamespace_IsThereAndStays(string name, bool isImmortal)
    {
        JsonNode space = await ExpectAsync(200, HttpMethod.Get, $"{Namespaces}/{name}");
        Assert.That((string?)space["status"]!["phase"], Is.EqualTo("Active"));
        JsonNode response = await ExpectAsync(isImmortal ? 403 : 200, HttpMethod.Delete, $"{Namespaces}/{name}");
        Assert.That(
            (string?)response["message"],
            Is.EqualTo(isImmortal
                ? $"namespaces \"{name}\" is forbidden: this namespace may not be deleted"
                : null));
    }

    [Test]
    public async Task Create_WithoutItsNamespace_NamesWhatIsMissing()
    {
        // The object is invalid too, but the missing namespace is reported first.
        JsonNode status = await ExpectAsync(404, HttpMethod.Post, $"{Namespaces}/nowhere/configmaps", "{}");
        Assert.That((string?)status["message"], Is.EqualTo("namespaces \"nowhere\" not found"));
        Assert.That((string?)status["details"]!["kind"], Is.EqualTo("namespaces"));
    }

    [Test]
    public async Task Namespace_Deleted_TakesNoBindingEvictionOrTokenRequest()
    {
        const string Path = $"{Namespaces}/closing";
        const string Body = """{"metadata":{"name":"a"},"target":{"name":"n"}}""";
        await ExpectAsync(201, HttpMethod.Post, Namespaces, """{"metadata":{"name":"closing"}}""");
        await ExpectAsync(201, HttpMethod.Post, $"{Path}/serviceaccounts", Body);
        await ExpectAsync(201, HttpMethod.Post, $"{Path}/pods", """
            {"metadata":{"name":"a"},"spec":{"containers":[{"name":"c","image":"i"}]}}
            """);
        await ExpectAsync(200, HttpMethod.Delete, Path);
        foreach (string part in (string[])["pods/a/binding", "bindings", "pods/a/eviction", "serviceaccounts/a/token"])
        {
            JsonNode status = await ExpectAsync(403, HttpMethod.Post, $"{Path}/{part}", Body);
            Assert.That((string?)status["details"]!["causes"]![0]!["reason"], Is.EqualTo("NamespaceTerminating"));
        }
    }

    [Test]
    public async Task Namespace_Deleted_TakesNothingNewAndGoesOnceItIsFinal()
    {
        const string Path = $"{Namespaces}/ending";
        await ExpectAsync(201, HttpMethod.Post, Namespaces, """{"metadata":{"name":"ending"}}""");
        await ExpectAsync(201, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"a"}}""");
        JsonNode space = await ExpectAsync(200, HttpMethod.Delete, Path);
        Assert.That(
            ((string?)space["status"]!["phase"], space["metadata"]!["deletionTimestamp"] is null),
            Is.EqualTo(("Terminating", false)));

        JsonNode status =
            await ExpectAsync(403, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"b"}}""");
        Assert.That((string?)status["message"], Is.EqualTo(
            "configmaps \"b\" is forbidden: unable to create new content in namespace ending because it is being "
            + "terminated"));
        Assert.That(status["details"]!["causes"]!.ToJsonString(), Is.EqualTo(
            """[{"reason":"NamespaceTerminating","message":"namespace ending is being terminated","""
            + "\"field\":\"metadata.namespace\"}]"));

        // An ordinary update cannot remove the finalizer, and a second deletion has no effect.
        space["spec"]!["finalizers"] = new JsonArray();
        await ExpectAsync(200, HttpMethod.Put, Path, space.ToJsonString());
        await ExpectAsync(200, HttpMethod.Delete, Path);
        await ExpectAsync(200, HttpMethod.Get, Path);
        await ExpectAsync(200, HttpMethod.Put, $"{Path}/finalize", space.ToJsonString());
        await ExpectAsync(404, HttpMethod.Get, Path);
        await ExpectAsync(404, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"b"}}""");
    }

    [Test]
    public async Task Create_AfterItsNamespaceChanged_Happens()
    {
        const string Path = $"{Namespaces}/changing";
        JsonNode space = await ExpectAsync(201, HttpMethod.Post, Namespaces, """{"metadata":{"name":"changing"}}""");
        await ExpectAsync(201, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"a"}}""");
        space["metadata"]!["labels"]!["a"] = "b";
        await ExpectAsync(200, HttpMethod.Put, Path, space.ToJsonString());
        await ExpectAsync(201, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"b"}}""");
        await ExpectAsync(409, HttpMethod.Post, $"{Path}/configmaps", """{"metadata":{"name":"b"}}""");
    }

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, string? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body);
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
