using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: claims get the default class and their protection, and grow only if their class allows.</summary>
public sealed class StorageAdmissionTests
{
    private const string Claims = "/api/v1/namespaces/default/persistentvolumeclaims";
    private const string Classes = "/apis/storage.k8s.io/v1/storageclasses";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        await SendAsync(HttpMethod.Post, Classes, """
            {"metadata":{"name":"fixed","annotations":{"storageclass.kubernetes.io/is-default-class":"true"}},
            "provisioner":"disk.example.org"}
            """);
        await SendAsync(HttpMethod.Post, Classes, """
            {"metadata":{"name":"growing"},"provisioner":"disk.example.org","allowVolumeExpansion":true}
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("unsaid", "null", "fixed")]
    [TestCase("none", "\"\"", "")]
    [TestCase("own", "\"growing\"", "growing")]
    public async Task NewClaim_IsCompleted(string name, string asked, string expected)
    {
        JsonNode claim = await CreateAsync(name, asked);
        Assert.That((string?)claim["spec"]!["storageClassName"], Is.EqualTo(expected));
        Assert.That((string?)claim["metadata"]!["finalizers"]![0], Is.EqualTo("kubernetes.io/pvc-protection"));
    }

    [TestCase("growing", 200)]
    [TestCase("fixed", 403)]
    [TestCase("missing", 403)]
    public async Task BoundClaim_GrowsIfItsClassAllows(string storageClass, int expected)
    {
        JsonNode claim = await CreateAsync(storageClass, $"\"{storageClass}\"");
        claim["status"] = JsonNode.Parse("""{"phase":"Bound","capacity":{"storage":"1Gi"}}""");
        claim = await SendAsync(HttpMethod.Put, $"{Claims}/{storageClass}/status", claim.ToJsonString());
        claim["spec"]!["resources"]!["requests"]!["storage"] = "2Gi";
        (int code, JsonNode response) =
            await _server.SendAsync(HttpMethod.Put, $"{Claims}/{storageClass}", claim.ToJsonString());
        Assert.That(code, Is.EqualTo(expected), response.ToJsonString());
    }

    private Task<JsonNode> CreateAsync(string name, string storageClass) => SendAsync(HttpMethod.Post, Claims, $$"""
        {"metadata":{"name":"{{name}}"},"spec":{"storageClassName":{{storageClass}},"accessModes":["ReadWriteOnce"],
        "resources":{"requests":{"storage":"1Gi"} } } }
        """);

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, string body)
    {
        (int code, JsonNode response) = await _server.SendAsync(method, path, body);
        Assert.That(code, Is.InRange(200, 201), response.ToJsonString());
        return response;
    }
}
