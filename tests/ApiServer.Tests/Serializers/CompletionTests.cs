using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>
/// Goal: the server fills in fields that follow from others, so that readers need not know the rules (kubernetes,
/// pkg/registry: each kind's strategy.go).
/// </summary>
public sealed class CompletionTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string Claims = $"{Core}/persistentvolumeclaims";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Pod_KeysOfLabels_AreInItsSelectors()
    {
        JsonNode value = await CreateAsync($"{Core}/pods", """
            {"metadata":{"name":"spread","labels":{"a":"one","b":"two"}},"spec":{
              "containers":[{"name":"c","image":"i"}],
              "topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule",
                "labelSelector":{"matchLabels":{"app":"x"}},"matchLabelKeys":["a","missing"]}],
              "affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
                {"topologyKey":"zone","labelSelector":{},"matchLabelKeys":["a"],"mismatchLabelKeys":["b"]}]}}}}
            """);
        JsonNode spec = value["spec"]!;
        JsonNode term =
            spec["affinity"]!["podAntiAffinity"]!["requiredDuringSchedulingIgnoredDuringExecution"]![0]!;
        Assert.Multiple(() =>
        {
            Assert.That(
                spec["topologySpreadConstraints"]![0]!["labelSelector"]!["matchExpressions"]!.ToJsonString(),
                Is.EqualTo("""[{"key":"a","operator":"In","values":["one"]}]"""));
            Assert.That(term["labelSelector"]!["matchExpressions"]!.ToJsonString(), Is.EqualTo(
                """[{"key":"a","operator":"In","values":["one"]},{"key":"b","operator":"NotIn","values":["two"]}]"""));
        });
    }

    [Test]
    public async Task Pod_ProfileInAnAnnotation_IsInItsField()
    {
        JsonNode value = await CreateAsync($"{Core}/pods", """
            {"metadata":{"name":"guarded","annotations":{
                "container.apparmor.security.beta.kubernetes.io/a":"localhost/tight",
                "container.apparmor.security.beta.kubernetes.io/b":"runtime/default"}},
              "spec":{"securityContext":{"appArmorProfile":{"type":"RuntimeDefault"}},
                "containers":[{"name":"b","image":"i"}],"initContainers":[{"name":"a","image":"i",
                "securityContext":{"appArmorProfile":{"type":"Localhost","localhostProfile":"tight"}}}]}}
            """);
        Assert.That(value["spec"]!["containers"]![0]!["securityContext"], Is.Null);
        value = await CreateAsync($"{Core}/pods", """
            {"metadata":{"name":"guarded-too","annotations":{
                "container.apparmor.security.beta.kubernetes.io/a":"localhost/tight"}},
              "spec":{"containers":[{"name":"a","image":"i"}]}}
            """);
        Assert.That(
            value["spec"]!["containers"]![0]!["securityContext"]?["appArmorProfile"]!.ToJsonString(),
            Is.EqualTo("""{"type":"Localhost","localhostProfile":"tight"}"""));
    }

    [TestCase("dataSource", """{"apiGroup":null,"kind":"PersistentVolumeClaim","name":"old"}""", true)]
    [TestCase("dataSourceRef", """{"apiGroup":"example.com","kind":"Backup","name":"old"}""", true)]
    // Ignored, as upstream has always done.
    [TestCase("dataSource", """{"apiGroup":"example.com","kind":"Backup","name":"old"}""", false)]
    public async Task Claim_Source_IsInBothFields(string field, string source, bool isKept)
    {
        JsonNode value = await CreateAsync(Claims, $$$"""
            {"metadata":{"generateName":"c-"},"spec":{
              "accessModes":["ReadWriteOnce"],"{{{field}}}":{{{source}}},"resources":{"requests":{"storage":"1Gi"}}
            } }
            """);
        string? expected = isKept ? source : null;
        Assert.That(
            (value["spec"]!["dataSource"]?.ToJsonString(), value["spec"]!["dataSourceRef"]?.ToJsonString()),
            Is.EqualTo((expected, expected)));
    }

    [Test]
    public async Task LimitRange_WithoutAName_GetsOne()
    {
        JsonNode value = await CreateAsync($"{Core}/limitranges", """{"spec":{"limits":[]}}""");
        Assert.That(Guid.TryParse((string?)value["metadata"]!["name"], out _), Is.True);
    }

    [Test]
    public async Task EndpointSlice_OldTopology_IsNotTaken()
    {
        JsonNode value = await CreateAsync("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", """
            {"metadata":{"name":"s"},"addressType":"IPv4",
              "endpoints":[{"addresses":["10.0.0.1"],"deprecatedTopology":{"rack":"1"}}]}
            """);
        Assert.That(value["endpoints"]![0]!["deprecatedTopology"], Is.Null);
    }

    private async Task<JsonNode> CreateAsync(string path, string body)
    {
        (int code, JsonNode response) = await _server.SendAsync(HttpMethod.Post, path, body);
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        return response;
    }
}
