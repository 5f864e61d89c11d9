using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: objects behave as Kubernetes' clients expect; tests/Compatibility does the same with kubectl.
/// </summary>
public sealed class ObjectTests
{
    private const string Deprecated =
        "299 - \"v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice\"";

    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Create_WithGenerateName_CompletesTheName()
    {
        (int code, JsonNode body) =
            await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"generateName":"job-"}}""");
        Assert.That(code, Is.EqualTo(201), body.ToJsonString());
        Assert.That((string?)body["metadata"]!["name"], Does.Match("^job-[bcdfghjklmnpqrstvwxz2456789]{5}$"));
    }

    [Test]
    public async Task Create_WithVersionZero_Succeeds()
    {
        (int code, JsonNode body) = await _server.SendAsync(
            HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"zero","resourceVersion":"0"}}""");
        Assert.That(code, Is.EqualTo(201), body.ToJsonString());
        Assert.That(Version(body), Is.Positive);
    }

    [TestCase("""{"metadata":{"name":"a","resourceVersion":"7"}}""", 500,
        "resourceVersion should not be set on objects to be created")]
    [TestCase("""{"metadata":{"name":"a","namespace":"b"}}""", 400,
        "the namespace of the provided object does not match the namespace sent on the request")]
    [TestCase("""{"kind":"Secret","metadata":{"name":"a"}}""", 400,
        "the kind in the data (Secret) does not match the expected kind (ConfigMap)")]
    [TestCase("""{"metadata":{}}""", 422,
        "ConfigMap \"\" is invalid: metadata.name: Required value: name or generateName is required")]
    [TestCase("""{"metadata":{"name":5}}""", 400,
        "ConfigMap in version \"v1\" cannot be handled as a ConfigMap: metadata.name: expected a string, found the "
            + "number 5")]
    [TestCase("""{"metadata":{"name":"a"},"data":{"..":""}}""", 422,
        "ConfigMap \"a\" is invalid: data[..]: Invalid value: \"..\": must not be '..'")]
    [TestCase("""{"metadata":""", 400, null)]
    [TestCase("[]", 400, null)]
    public async Task Create_Wrong_SaysWhy(string body, int code, string? message)
    {
        (int found, JsonNode status) = await _server.SendAsync(HttpMethod.Post, ConfigMaps, body);
        Assert.That(found, Is.EqualTo(code), status.ToJsonString());
        Assert.That((string?)status["message"], message is null ? Is.Not.Empty : Is.EqualTo(message));
    }

    [TestCase("Strict", 400)]
    [TestCase("Warn", 201)]
    [TestCase("Ignore", 201)]
    public async Task Create_UnknownFields_AreRefusedOrToldOrPassedOver(string validation, int code)
    {
        const string Owner = """ "nme":1,"apiVersion":"v1","kind":"ConfigMap","name":"a","uid":"b" """;
        string name = $"fields-{validation.ToLowerInvariant()}";
        string body =
            $$$"""{"metadata":{"name":"{{{name}}}","ownerReferences":[{{{{Owner}}}}]},"data":{"a":"1","a":"2"}}""";
        using HttpResponseMessage response = await _server.Admin.PostAsync(
            new Uri($"{ConfigMaps}?fieldValidation={validation}", UriKind.Relative), new StringContent(
                body, null, "application/json"));
        string text = await response.Content.ReadAsStringAsync();
        string warnings =
            response.Headers.TryGetValues("Warning", out IEnumerable<string>? all) ? string.Join('|', all) : "";
        Assert.That((int)response.StatusCode, Is.EqualTo(code), text);
        Assert.That(validation == "Strict" ? text : warnings, validation == "Ignore"
            ? Is.Empty
            : Does.Contain("unknown field \\\"metadata.ownerReferences[0].nme\\\"").And.Contain(
                "duplicate field \\\"data.a\\\""));
    }

    [TestCase("endpoints", Deprecated)]
    [TestCase("endpoints/nothing", Deprecated)]
    [TestCase("services", null)]
    public async Task Request_ForADeprecatedKind_IsToldWhatToUse(string path, string? warning)
    {
        using HttpResponseMessage response =
            await _server.Admin.GetAsync(new Uri($"/api/v1/namespaces/default/{path}", UriKind.Relative));
        string? found = response.Headers.TryGetValues("Warning", out IEnumerable<string>? all) ? all.Single() : null;
        Assert.That(found, Is.EqualTo(warning));
    }

    [Test]
    public async Task Update_WithoutChange_KeepsTheVersion()
    {
        const string Body = """{"metadata":{"name":"same"},"data":{"a":"1"}}""";
        (_, JsonNode created) = await _server.SendAsync(HttpMethod.Post, ConfigMaps, Body);
        (_, JsonNode same) = await _server.SendAsync(HttpMethod.Put, $"{ConfigMaps}/same", Body);
        (_, JsonNode other) = await _server.SendAsync(HttpMethod.Put, $"{ConfigMaps}/same", Body.Replace('1', '2'));
        Assert.Multiple(() =>
        {
            Assert.That(same.ToJsonString(), Is.EqualTo(created.ToJsonString()));
            Assert.That(Version(other), Is.GreaterThan(Version(created)));
            Assert.That((string?)other["metadata"]!["uid"], Is.EqualTo((string?)created["metadata"]!["uid"]));
        });
    }

    [TestCase("configmaps", "{}",
        "the name of the object (keep based on URL) was undeterminable: name must be provided")]
    [TestCase("configmaps", """{"metadata":{"name":"b"}}""",
        "the name of the object (b) does not match the name on the URL (keep)")]
    [TestCase("services", """{"metadata":{"name":"b"}}""",
        "the name of the object (b) does not match the name on the URL (keep)")]
    public async Task Update_UnderAnotherName_IsRefused(string resource, string body, string message)
    {
        (int code, JsonNode status) = await _server.SendAsync(
            HttpMethod.Put, $"/api/v1/namespaces/default/{resource}/keep", body);
        Assert.That((code, (string?)status["message"]), Is.EqualTo((400, message)));
    }

    [TestCase("/api/v1/namespaces/default/services", """ "spec":{"ports":[{"port":80}]} """)]
    [TestCase("/apis/coordination.k8s.io/v1/namespaces/default/leases", """ "spec":{} """)]
    [TestCase("/apis/rbac.authorization.k8s.io/v1/clusterroles", """ "rules":[] """)]
    public async Task Update_OfADeletedObject_DoesNotBringItBack(string collection, string content)
    {
        string path = $"{collection}/gone";
        (int code, JsonNode read) =
            await _server.SendAsync(HttpMethod.Put, path, $$"""{"metadata":{"name":"gone"},{{content}} }""");
        Assert.That(code, Is.EqualTo(201), read.ToJsonString());
        await _server.SendAsync(HttpMethod.Delete, path);
        (code, JsonNode status) = await _server.SendAsync(HttpMethod.Put, path, read.ToJsonString());
        Assert.That((code, (string?)status["reason"]), Is.EqualTo((409, "Conflict")));
        Assert.That((await _server.SendAsync(HttpMethod.Get, path)).Code, Is.EqualTo(404));
    }

    /// <summary>Controllers send a uid in patches, and take "Invalid" to mean that the object was replaced.</summary>
    [TestCase("uid", "\"former\"")]
    [TestCase("deletionTimestamp", "\"2020-01-01T00:00:00Z\"")]
    [TestCase("deletionGracePeriodSeconds", "0")]
    public async Task Patch_OfMetadataThatTheServerSets_IsInvalid(string field, string value)
    {
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"fixed"}}""");
        using var patch = new StringContent(
            $$"""{"metadata":{"{{field}}":{{value}} } }""", null, "application/merge-patch+json");
        using HttpResponseMessage response = await _server.Admin.PatchAsync($"{ConfigMaps}/fixed", patch);
        JsonNode status = await TestApiServer.ReadAsync(response);
        Assert.That(
            $"{status["code"]} {status["message"]}",
            Is.EqualTo(
                $"422 ConfigMap \"fixed\" is invalid: metadata.{field}: Invalid value: {value}: field is immutable"));
    }

    [Test]
    public async Task Create_WhileItsNamesakeIsBeingDeleted_SaysSo()
    {
        const string Body = """{"metadata":{"name":"leaving","finalizers":["example.com/keeper"]}}""";
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, Body);
        await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/leaving");
        (_, JsonNode status) = await _server.SendAsync(HttpMethod.Post, ConfigMaps, Body);
        Assert.That(
            $"{status["reason"]}: {status["message"]}",
            Is.EqualTo("AlreadyExists: object is being deleted: configmaps \"leaving\" already exists"));
    }

    [Test]
    public async Task Delete_WithFinalizers_WaitsForTheLastOfThem()
    {
        const string Path = $"{ConfigMaps}/held";
        await _server.SendAsync(
            HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"held","finalizers":["example.com/keeper"]}}""");
        (int code, JsonNode marked) = await _server.SendAsync(HttpMethod.Delete, Path);
        Assert.That(code, Is.EqualTo(200));
        Assert.That(marked["metadata"]!["deletionTimestamp"], Is.Not.Null);
        Assert.That((await _server.SendAsync(HttpMethod.Get, Path)).Code, Is.EqualTo(200));
        await _server.SendAsync(HttpMethod.Put, Path, """{"metadata":{"name":"held"}}""");
        Assert.That((await _server.SendAsync(HttpMethod.Get, Path)).Code, Is.EqualTo(404));
    }

    private static long Version(JsonNode value) =>
        long.Parse((string)value["metadata"]!["resourceVersion"]!, System.Globalization.CultureInfo.InvariantCulture);
}
