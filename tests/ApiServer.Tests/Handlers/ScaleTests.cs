using System.Text.Json.Nodes;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: every workload can be scaled in the same way, by people and autoscalers (kubernetes,
/// pkg/registry/apps/deployment/storage: ScaleREST).
/// </summary>
public sealed class ScaleTests
{
    private TestApiServer _server = null!;

    private static IEnumerable<KindDescription> Kinds =>
        Scheme.Kinds.Where(kind => kind.Subresources.Contains("scale"));

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Kinds))]
    public async Task Scale_OfEveryKindThatHasOne_SetsItsReplicas(KindDescription kind)
    {
        string path = PathOf(kind);
        await ExpectAsync(201, HttpMethod.Post, path, KindSamples.Create(kind));
        JsonNode scale = await ExpectAsync(200, HttpMethod.Get, $"{path}/sample/scale");
        Assert.That(
            ((string?)scale["apiVersion"], (string?)scale["kind"], (int?)scale["spec"]!["replicas"],
                (string?)scale["status"]!["selector"]),
            Is.EqualTo(("autoscaling/v1", "Scale", 1, "app=web")));
        JsonNode old = scale.DeepClone();
        scale["spec"]!["replicas"] = 4;
        JsonNode after = await ExpectAsync(200, HttpMethod.Put, $"{path}/sample/scale", scale);
        JsonNode workload = await ExpectAsync(200, HttpMethod.Get, $"{path}/sample");
        Assert.Multiple(() =>
        {
            Assert.That((int?)after["spec"]!["replicas"], Is.EqualTo(4));
            Assert.That((int?)workload["spec"]!["replicas"], Is.EqualTo(4));
            Assert.That((int?)workload["metadata"]!["generation"], Is.EqualTo(2));
            Assert.That(
                (string?)after["metadata"]!["resourceVersion"],
                Is.EqualTo((string?)workload["metadata"]!["resourceVersion"]));
        });
        await ExpectAsync(409, HttpMethod.Put, $"{path}/sample/scale", old);
        after["spec"]!["replicas"] = -1;
        JsonNode status = await ExpectAsync(422, HttpMethod.Put, $"{path}/sample/scale", after);
        Assert.That((string?)status["message"], Is.EqualTo(
            "Scale.autoscaling \"sample\" is invalid: spec.replicas: Invalid value: -1: must be greater than or equal "
            + "to 0"));
        await ExpectAsync(404, HttpMethod.Get, $"{path}/none/scale");
    }

    [Test]
    public async Task Scale_Selector_IsWrittenAsRequestsWriteIt()
    {
        string path = PathOf(Objects.AppsV1.ReplicaSet.Definition);
        JsonNode value = KindSamples.Create(Objects.AppsV1.ReplicaSet.Definition);
        value["metadata"]!["name"] = "selective";
        value["spec"]!["template"]!["metadata"]!["labels"]!["tier"] = "front";
        value["spec"]!["selector"] = JsonNode.Parse(
            """
            {"matchLabels":{"app":"web"},"matchExpressions":[
              {"key":"tier","operator":"In","values":["front","back"]},{"key":"old","operator":"DoesNotExist"},
              {"key":"zone","operator":"NotIn","values":["x"]},{"key":"app","operator":"Exists"}]}
            """);
        await ExpectAsync(201, HttpMethod.Post, path, value);
        JsonNode scale = await ExpectAsync(200, HttpMethod.Get, $"{path}/selective/scale");
        Assert.That(
            (string?)scale["status"]!["selector"], Is.EqualTo("app=web,app,!old,tier in (back,front),zone notin (x)"));
    }

    private static string PathOf(KindDescription kind) =>
        $"{(kind.Group.Length == 0 ? "/api" : "/apis")}/{kind.ApiVersion}/namespaces/default/{kind.Plural}";

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, JsonNode? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body?.ToJsonString());
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
