using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>
/// Goal: admin access to devices needs a namespace with the label for it (kubernetes, pkg/registry/resource/utils.go).
/// </summary>
public sealed class DeviceAdminAccessTests
{
    private const string Devices = """
        {"devices":{"requests":[{"name":"all","exactly":{"deviceClassName":"gpu.example.com","adminAccess":true}}]}}
        """;

    private const string Results = """
        {"allocation":{"devices":{"results":[{"request":"all","driver":"gpu.example.com","pool":"node-1",
        "device":"gpu-0","adminAccess":true}]}}}
        """;

    private const string Refusal =
        "Forbidden: admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the "
        + "containing namespace";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("resourceclaims", Devices)]
    [TestCase("resourceclaimtemplates", $$$"""{"spec":{{{Devices}}}}""")]
    public async Task Claim_OfAnAdministrator_NeedsAnOpenNamespace(string plural, string spec)
    {
        string space = await CreateNamespaceAsync(isOpen: false);
        JsonNode refused = await CreateAsync(422, space, plural, spec);
        JsonNode cause = refused["details"]!["causes"]!.AsArray().Single()!;
        Assert.That((string?)cause["message"], Is.EqualTo(Refusal));
        Assert.That((string?)cause["field"], Is.EqualTo("spec.devices.requests[0].adminAccess"));
        await CreateAsync(201, await CreateNamespaceAsync(isOpen: true), plural, spec);
    }

    [Test]
    public async Task Claim_WithAnotherMistake_GetsBothErrors()
    {
        string spec = Devices.Replace("\"all\"", "\"All\"", StringComparison.Ordinal);
        JsonNode refused = await CreateAsync(422, await CreateNamespaceAsync(isOpen: false), "resourceclaims", spec);
        Assert.That(
            refused["details"]!["causes"]!.AsArray().Select(static cause => (string?)cause!["field"]),
            Is.EqualTo(["spec.devices.requests[0].adminAccess", "spec.devices.requests[0].name"]));
    }

    [TestCase(false, 422)]
    [TestCase(true, 200)]
    public async Task Claim_GivenAsToAnAdministrator_NeedsAnOpenNamespace(bool isOpen, int code)
    {
        string space = await CreateNamespaceAsync(isOpen);
        JsonNode claim = await CreateAsync(
            201, space, "resourceclaims", Devices.Replace(",\"adminAccess\":true", "", StringComparison.Ordinal));
        claim["status"] = JsonNode.Parse(Results);
        string path = $"/apis/resource.k8s.io/v1/namespaces/{space}/resourceclaims/c/status";
        (int found, JsonNode response) = await _server.SendAsync(HttpMethod.Put, path, claim.ToJsonString());
        Assert.That(found, Is.EqualTo(code), () => response.ToJsonString());
    }

    private async Task<string> CreateNamespaceAsync(bool isOpen)
    {
        string name = $"n{Guid.NewGuid():N}";
        string labels = isOpen ? """{"resource.kubernetes.io/admin-access":"true"}""" : "{}";
        string body = $$$"""{"metadata":{"name":"{{{name}}}","labels":{{{labels}}}}}""";
        (int code, _) = await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", body);
        Assert.That(code, Is.EqualTo(201));
        return name;
    }

    private async Task<JsonNode> CreateAsync(int code, string space, string plural, string spec)
    {
        string body = $$$"""{"metadata":{"name":"c"},"spec":{{{spec}}}}""";
        (int found, JsonNode response) =
            await _server.SendAsync(HttpMethod.Post, $"/apis/resource.k8s.io/v1/namespaces/{space}/{plural}", body);
        Assert.That(found, Is.EqualTo(code), () => response.ToJsonString());
        return response;
    }
}
