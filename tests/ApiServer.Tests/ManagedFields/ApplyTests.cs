using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;

namespace Keelson.ApiServer.Tests.ManagedFields;

/// <summary>Goal: server-side apply and managedFields over HTTP, in what the model test does not reach.</summary>
public sealed class ApplyTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const string Apply = "application/apply-patch+yaml";
    private const string Merge = "application/merge-patch+json";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task ObjectWithoutOwners_StaysSo_UntilItsFirstApply()
    {
        await _server.Store.PutAsync(
            new("/registry/configmaps/default/old"u8.ToArray(), Encoding.UTF8.GetBytes(Map("old", "\"a\":\"1\""))),
            default);
        JsonNode patched = await PatchAsync($"{Maps}/old", Merge, """{"data":{"b":"1"}}""");
        Assert.That(patched["metadata"]!["managedFields"], Is.Null);
        JsonNode refused = await PatchAsync($"{Maps}/old?fieldManager=m", Apply, Map("old", "\"b\":\"2\""));
        Assert.That(
            (string?)refused["message"],
            Is.EqualTo("Apply failed with 1 conflict: conflict with \"before-first-apply\" using v1: .data.b"));
    }

    [Test]
    public async Task Write_ThatChangesOnlyTimesOfOwners_IsNoWrite()
    {
        const string Path = "/api/v1/namespaces/default/secrets/same";
        const string Secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: same}\nstringData: {a: b}";
        await PatchAsync($"{Path}?fieldManager=m", Apply, Secret);
        JsonNode aged = await PatchAsync(
            Path, "application/json-patch+json",
            """[{"op":"replace","path":"/metadata/managedFields/0/time","value":"2020-01-01T00:00:00Z"},"""
            + """{"op":"add","path":"/metadata/labels","value":{"a":"b"}}]""");
        Assert.That((string?)aged["metadata"]!["managedFields"]![0]!["time"], Does.StartWith("2020"));
        JsonNode again = await PatchAsync($"{Path}?fieldManager=m", Apply, Secret);
        Assert.That(again.ToJsonString(), Is.EqualTo(aged.ToJsonString()));
    }

    [Test]
    public async Task Updaters_BeyondTen_BecomeAncientChanges()
    {
        JsonNode last = await PatchAsync($"{Maps}/many?fieldManager=m", Apply, Map("many", "\"a\":\"1\""));
        for (int index = 10; index < 23; index++)
        {
            last = await PatchAsync($"{Maps}/many?fieldManager=u{index}", Merge, $$$"""{"data":{"k{{{index}}}":""}}""");
        }

        Assert.That(Managers(last), Has.Count.EqualTo(11));
        Assert.That(
            Managers(last)["ancient-changes"],
            Is.EqualTo("""{"f:data":{"f:k10":{},"f:k11":{},"f:k12":{},"f:k13":{}}}"""));
    }

    [Test]
    public async Task Owners_OfAnotherVersion_AreFoundUnderTheirOwnNames()
    {
        const string Place = "namespaces/default/horizontalpodautoscalers/h?fieldManager=";
        const string Start = "kind: HorizontalPodAutoscaler\nmetadata: {name: h}\napiVersion: autoscaling/";
        const string Spec = "\nspec: {scaleTargetRef: {kind: Deployment, name: d, apiVersion: apps/v1}, maxReplicas: 3";
        const string Metrics = ", metrics: [{type: Resource, resource: {name: cpu, target: "
            + "{type: Utilization, averageUtilization: 60}}}]}";
        await PatchAsync(
            $"/apis/autoscaling/v1/{Place}old", Apply,
            $"{Start}v1{Spec}, minReplicas: 2, targetCPUUtilizationPercentage: 50}}");
        JsonNode refused = await PatchAsync($"/apis/autoscaling/v2/{Place}new", Apply, $"{Start}v2{Spec}{Metrics}");
        Assert.That((string?)refused["message"], Does.EndWith("\"old\": .spec.targetCPUUtilizationPercentage"));
        JsonNode moved = await PatchAsync($"/apis/autoscaling/v2/{Place}old", Apply, $"{Start}v2{Spec}{Metrics}");
        Assert.That((int?)moved["spec"]!["minReplicas"], Is.EqualTo(1), "what it gave up in v1 is gone in v2");
        Assert.That(moved.ToJsonString(), Does.Contain("\"averageUtilization\":60"));
    }

    [Test]
    public async Task Creation_ByApply_NeedsThePermissionToCreate()
    {
        const string Roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
        await PatchAsync($"{Maps}/there?fieldManager=m", Apply, Map("there", ""));
        await _server.SendAsync(
            HttpMethod.Post, $"{Roles}/roles",
            """{"metadata":{"name":"p"},"rules":[{"apiGroups":[""],"resources":["configmaps"],"verbs":["patch"]}]}""");
        await _server.SendAsync(
            HttpMethod.Post, $"{Roles}/rolebindings",
            """{"metadata":{"name":"p"},"roleRef":{"kind":"Role","name":"p"},"""
            + """ "subjects":[{"kind":"User","name":"pat"}]}""");
        JsonNode changed = await PatchAsync($"{Maps}/there?fieldManager=m", Apply, Map("there", "\"a\":\"\""), "pat");
        Assert.That((string?)changed["data"]?["a"], Is.Empty);
        JsonNode refused = await PatchAsync($"{Maps}/absent?fieldManager=m", Apply, Map("absent", ""), "pat");
        Assert.That((string?)refused["message"], Does.Contain("User \"pat\" cannot create resource \"configmaps\""));
    }

    [TestCase("""{"data":{}}""")]
    [TestCase("""{"f:data":[]}""")]
    [TestCase("""{"k:[":{}}""")]
    [TestCase("""{"i:x":{}}""")]
    public async Task Owners_ThatCannotBeRead_LeaveTheStoredOnes(string fields)
    {
        JsonNode before = await PatchAsync($"{Maps}/kept?fieldManager=m", Apply, Map("kept", "\"a\":\"1\""));
        JsonNode after = await PatchAsync($"{Maps}/kept", Merge, Replacing([Entry("x", fields)]));
        Assert.That(after.ToJsonString(), Is.EqualTo(before.ToJsonString()));
    }

    [Test]
    public async Task TenThousandOwners_AreAllCounted_InAShortRefusal()
    {
        await PatchAsync($"{Maps}/crowd?fieldManager=m", Apply, Map("crowd", "\"a\":\"1\""));
        await PatchAsync($"{Maps}/crowd", Merge, Replacing(
            Enumerable.Range(0, 10_000).Select(static index => Entry($"m{index}", """{"f:data":{"f:a":{}}}"""))));
        JsonNode refused = await PatchAsync($"{Maps}/crowd?fieldManager=m", Apply, Map("crowd", "\"a\":\"2\""));
        Assert.That((string?)refused["message"], Does.StartWith("Apply failed with 10000 conf").And.EndWith("more"));
        JsonNode forced =
            await PatchAsync($"{Maps}/crowd?fieldManager=m&force=true", Apply, Map("crowd", "\"a\":\"2\""));
        Assert.That(Managers(forced).Keys, Is.EqualTo(new[] { "m" }));
    }

    [Test]
    public async Task Object_ThatFitsOnlyWithoutOwners_IsStoredWithoutThem()
    {
        string data = string.Join(',', Enumerable.Range(0, 4_000).Select(static index => $"\"{index:d240}\":\"\""));
        (int code, JsonNode created) = await _server.SendAsync(HttpMethod.Post, Maps, Map("large", data));
        Assert.That(code, Is.EqualTo(201), () => created.ToJsonString());
        Assert.That(created["metadata"]!["managedFields"], Is.Null);
    }

    [Test]
    public async Task StoredItems_WithEqualKeys_AreOwnedTogether_AndReplacedByOne()
    {
        const string Templates = "/api/v1/namespaces/default/podtemplates";
        static string Template(string variables) =>
            """{"apiVersion":"v1","kind":"PodTemplate","metadata":{"name":"twice"},"template":{"spec":{"containers":"""
            + $$"""[{"name":"c","image":"i","env":[{{variables}}]}]} } }""";
        const string Twice = """{"name":"A","value":"1"},{"name":"B"},{"name":"A","value":"2"}""";
        (_, JsonNode created) = await _server.SendAsync(HttpMethod.Post, Templates, Template(Twice));
        Assert.That(Managers(created)["unknown"], Does.Contain("""\u0022A\u0022}":{},"""));
        JsonNode refused = await PatchAsync($"{Templates}/twice?fieldManager=m", Apply, Template(Twice));
        Assert.That((string?)refused["message"], Does.EndWith("env: duplicate entries for key [name=\"A\"]"));
        JsonNode applied = await PatchAsync(
            $"{Templates}/twice?fieldManager=m&force=true", Apply, Template("""{"name":"A","value":"3"}"""));
        Assert.That(
            applied["template"]!["spec"]!["containers"]![0]!["env"]!.ToJsonString(),
            Is.EqualTo("""[{"name":"A","value":"3"},{"name":"B"}]"""));
    }

    [Test]
    public async Task CustomObject_HasOwners_ThroughItsVersionsAndItsScale()
    {
        const string Spec = """{"size":{"type":"integer"},"tags":{"type":"array","x-kubernetes-list-type":"set","""
            + """ "items":{"type":"string"}}}""";
        JsonNode definition = TestDefinitions.Define("owned", Spec, Spec);
        definition.Version(1)["subresources"] =
            JsonNode.Parse("""{"scale":{"specReplicasPath":".spec.size","statusReplicasPath":".status.size"}}""");
        await _server.InstallAsync(definition);
        Task<JsonNode> ApplyAsync(string manager, string version, string spec) => PatchAsync(
            $"{TestDefinitions.Widgets("owned", version)}/w?fieldManager={manager}", Apply,
            TestDefinitions.Widget("owned", "w", spec, version));
        await ApplyAsync("one", "v1", """{"size":1,"tags":["a"]}""");
        Assert.That((string?)(await ApplyAsync("two", "v2", """{"size":2}"""))["message"], Does.EndWith(".spec.size"));
        await ApplyAsync("two", "v2", """{"tags":["b"]}""");
        await PatchAsync(
            $"{TestDefinitions.Widgets("owned")}/w/scale?fieldManager=hpa", Merge, """{"spec":{"replicas":5}}""");
        JsonNode left = await ApplyAsync("one", "v2", """{"tags":["c"]}""");
        Assert.That(left["spec"]!.ToJsonString(), Is.EqualTo("""{"size":5,"tags":["b","c"]}"""));
        Assert.That(Managers(left)["hpa"], Is.EqualTo("""{"f:spec":{"f:size":{}}}"""));
    }

    [Test]
    public async Task CustomObject_AsDeepAsAllowed_StaysReadableWithItsOwners()
    {
        await _server.InstallAsync(TestDefinitions.Define("deep", $$"""{"a":{{TestDefinitions.Open}} }"""));
        string path = TestDefinitions.Widgets("deep");
        string spec = $"{string.Concat(Enumerable.Repeat("{\"a\":", 998))}1{new string('}', 998)}";
        await _server.ExpectAsync(201, HttpMethod.Post, path, TestDefinitions.Widget("deep", "w", spec));
        JsonNode changed =
            await _server.ExpectAsync(200, HttpMethod.Patch, $"{path}/w", """{"metadata":{"labels":{"a":"b"}}}""");
        Assert.That(changed["metadata"]!["managedFields"]!.AsArray(), Has.Count.EqualTo(1));
    }

    private static string Map(string name, string data) =>
        $$"""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{name}}","namespace":"default"},"""
        + $"\"data\":{{{data}}}}}";

    private static string Entry(string manager, string fields) =>
        $$"""{"manager":"{{manager}}","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":"""
        + $"{fields}}}";

    private static string Replacing(IEnumerable<string> entries) =>
        $$"""{"metadata":{"managedFields":[{{string.Join(',', entries)}}]} }""";

    private static Dictionary<string, string> Managers(JsonNode value) => value["metadata"]!["managedFields"]!.AsArray()
        .ToDictionary(static entry => (string)entry!["manager"]!, static entry => entry!["fieldsV1"]!.ToJsonString());

    private async Task<JsonNode> PatchAsync(string path, string type, string body, string? user = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Patch, path);
        request.Content = new StringContent(body, Encoding.UTF8, type);
        if (user is not null)
        {
            request.Headers.Add("Impersonate-User", user);
        }

        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        return await TestApiServer.ReadAsync(response);
    }
}
