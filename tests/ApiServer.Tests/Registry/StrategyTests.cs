using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>
/// Goal: clients cannot change what the server controls (kubernetes, pkg/registry: each kind's strategy.go).
/// </summary>
public sealed class StrategyTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string Deployments = "/apis/apps/v1/namespaces/default/deployments";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Generation_CountsWhatIsWantedOnly()
    {
        JsonNode value = await SendAsync(HttpMethod.Post, Deployments, Deployment("counted"));
        Assert.That((long?)value["metadata"]!["generation"], Is.EqualTo(1));
        value["status"] = new JsonObject { ["replicas"] = 7 };
        value["metadata"]!["labels"] = new JsonObject { ["a"] = "b" };
        value = await SendAsync(HttpMethod.Put, $"{Deployments}/counted", value);
        Assert.That((long?)value["metadata"]!["generation"], Is.EqualTo(1));
        Assert.That(value["status"]!["replicas"], Is.Null);
        value["spec"]!["replicas"] = 5;
        value = await SendAsync(HttpMethod.Put, $"{Deployments}/counted", value);
        Assert.That((long?)value["metadata"]!["generation"], Is.EqualTo(2));
        value["spec"]!["replicas"] = 6;
        value["status"] = new JsonObject { ["replicas"] = 3 };
        value = await SendAsync(HttpMethod.Put, $"{Deployments}/counted/status", value);
        Assert.Multiple(() =>
        {
            Assert.That((long?)value["metadata"]!["generation"], Is.EqualTo(2));
            Assert.That((int?)value["spec"]!["replicas"], Is.EqualTo(5));
            Assert.That((int?)value["status"]!["replicas"], Is.EqualTo(3));
        });
    }

    [Test]
    public async Task Namespace_New_IsActiveAndHeldAndNamed()
    {
        JsonNode value = await SendAsync(
            HttpMethod.Post, "/api/v1/namespaces", JsonNode.Parse("""{"metadata":{"name":"team"}}""")!);
        Assert.Multiple(() =>
        {
            Assert.That((string?)value["status"]!["phase"], Is.EqualTo("Active"));
            Assert.That(value["spec"]!["finalizers"]!.ToJsonString(), Is.EqualTo("""["kubernetes"]"""));
            Assert.That((string?)value["metadata"]!["labels"]!["kubernetes.io/metadata.name"], Is.EqualTo("team"));
        });
    }

    [TestCase("""{"requests":{"cpu":"1","memory":"1Gi"},"limits":{"cpu":"1","memory":"1024Mi"}}""", "Guaranteed")]
    [TestCase("""{"requests":{"cpu":"1"},"limits":{"cpu":"1","memory":"1Gi"}}""", "Guaranteed")]
    [TestCase("""{"requests":{"cpu":"1","memory":"1Gi"},"limits":{"cpu":"2","memory":"1Gi"}}""", "Burstable")]
    [TestCase("""{"requests":{"ephemeral-storage":"1Gi"}}""", "BestEffort")]
    [TestCase("{}", "BestEffort")]
    public async Task Pod_New_IsPendingWithItsClassOfQuality(string resources, string quality)
    {
        JsonNode value = await SendAsync(HttpMethod.Post, $"{Core}/pods", JsonNode.Parse(
            $$$"""
            {"metadata":{"generateName":"pod-"},"status":{"phase":"Running"},
              "spec":{"containers":[{"name":"a","image":"a","resources":{{{resources}}}}]}}
            """)!);
        Assert.That(
            ((string?)value["status"]!["phase"], (string?)value["status"]!["qosClass"]),
            Is.EqualTo(("Pending", quality)));
    }

    [Test]
    public async Task CertificateSigningRequest_New_SaysWhoAsked()
    {
        JsonNode request = KindSamples.Create(Objects.CertificatesV1.CertificateSigningRequest.Definition);
        request["metadata"]!["name"] = "asked";
        request["spec"]!["username"] = "system:node:other";
        JsonNode value = await SendAsync(
            HttpMethod.Post, "/apis/certificates.k8s.io/v1/certificatesigningrequests", request);
        Assert.That((string?)value["spec"]!["username"], Is.EqualTo("keelson-admin"));
        Assert.That(value["spec"]!["groups"]!.ToJsonString(), Does.Contain("system:masters"));
        Assert.That(value["spec"]!["extra"]?["authentication.kubernetes.io/credential-id"], Is.Not.Null);
    }

    [Test]
    public async Task CertificateSigningRequest_IsDecidedAtAPathOfItsOwn()
    {
        const string All = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        JsonNode request = KindSamples.Create(Objects.CertificatesV1.CertificateSigningRequest.Definition);
        request["metadata"]!["name"] = "decided";
        JsonNode value = await SendAsync(HttpMethod.Post, All, request);
        value["status"] =
            JsonNode.Parse("""{"conditions":[{"type":"Approved","status":"True"}],"certificate":"MQ=="}""");
        value = await SendAsync(HttpMethod.Put, $"{All}/decided/approval", value);
        Assert.That((string?)value["status"]!["conditions"]![0]!["type"], Is.EqualTo("Approved"));
        Assert.That(value["status"]!["conditions"]![0]!["lastUpdateTime"], Is.Not.Null);
        Assert.That(value["status"]!["certificate"], Is.Null);
        value["status"]!["conditions"]![0]!["type"] = "Denied";
        (int code, JsonNode status) =
            await _server.SendAsync(HttpMethod.Put, $"{All}/decided/approval", value.ToJsonString());
        Assert.That(code, Is.EqualTo(422));
        Assert.That(
            (string?)status["message"], Does.Contain("updates may not remove a condition of type \"Approved\""));
    }

    [Test]
    public async Task CertificateSigningRequest_StatusDecidesNothing()
    {
        const string All = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        JsonNode request = KindSamples.Create(Objects.CertificatesV1.CertificateSigningRequest.Definition);
        request["metadata"]!["name"] = "signed";
        JsonNode value = await SendAsync(HttpMethod.Post, All, request);
        value["status"] = JsonNode.Parse("""{"conditions":[{"type":"Approved","status":"True"}]}""");
        (int code, JsonNode status) =
            await _server.SendAsync(HttpMethod.Put, $"{All}/signed/status", value.ToJsonString());
        Assert.That((code, (string?)status["message"]), Is.EqualTo((422,
            "CertificateSigningRequest.certificates.k8s.io \"signed\" is invalid: status.conditions: Forbidden: "
            + "updates may not add a condition of type \"Approved\"")));
    }

    [Test]
    public async Task Service_OfAnotherType_LosesWhatTheServerFilledIn()
    {
        JsonNode value = await SendAsync(HttpMethod.Post, $"{Core}/services", JsonNode.Parse(
            """
            {"metadata":{"name":"typed"},"spec":{"type":"NodePort","clusterIP":"10.96.0.9","clusterIPs":["10.96.0.9"],
              "externalTrafficPolicy":"Cluster","ports":[{"port":80,"nodePort":30080}]}}
            """)!);
        value["spec"]!["type"] = "ClusterIP";
        value = await SendAsync(HttpMethod.Put, $"{Core}/services/typed", value);
        Assert.That(value["spec"]!["ports"]![0]!["nodePort"], Is.Null);
        Assert.That(value["spec"]!["externalTrafficPolicy"], Is.Null);
        Assert.That((string?)value["spec"]!["clusterIP"], Is.EqualTo("10.96.0.9"));
        value["spec"]!["type"] = "ExternalName";
        value["spec"]!["externalName"] = "example.com";
        value = await SendAsync(HttpMethod.Put, $"{Core}/services/typed", value);
        Assert.That((value["spec"]!["clusterIP"], value["spec"]!["clusterIPs"]), Is.EqualTo(
            ((JsonNode?)null, (JsonNode?)null)));
    }

    /// <summary>Older clients and kubectl's generators only set one address.</summary>
    [Test]
    public async Task Service_WithOneAddress_HasItInTheListToo()
    {
        const string Path = $"{Core}/services/headless";
        JsonNode value = await SendAsync(HttpMethod.Post, $"{Core}/services", JsonNode.Parse(
            """{"metadata":{"name":"headless"},"spec":{"clusterIP":"None"}}""")!);
        Assert.That(value["spec"]!["clusterIPs"]!.ToJsonString(), Is.EqualTo("""["None"]"""));
        value = await SendAsync(HttpMethod.Put, Path, JsonNode.Parse(
            """{"metadata":{"name":"headless"},"spec":{"ipFamilyPolicy":"SingleStack","selector":{"app":"web"}}}""")!);
        Assert.That((string?)value["spec"]!["clusterIP"], Is.EqualTo("None"));
        Assert.That(value["spec"]!["clusterIPs"]!.ToJsonString(), Is.EqualTo("""["None"]"""));
    }

    [Test]
    public async Task ResourceClaim_WithoutADevice_NeedsNoReportOnIt()
    {
        const string Claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
        const string Device = """ "driver":"gpu.example.com","pool":"n1","device":"gpu-0" """;
        JsonNode value = KindSamples.Create(Objects.ResourceV1.ResourceClaim.Definition);
        value["metadata"]!["name"] = "reported";
        value = await SendAsync(HttpMethod.Post, Claims, value);
        value["status"] = JsonNode.Parse(
            $$$"""
            {"allocation":{"devices":{"results":[{"request":"gpu",{{{Device}}} }]}},"devices":[{ {{{Device}}} }]}
            """);
        value = await SendAsync(HttpMethod.Put, $"{Claims}/reported/status", value);
        Assert.That(value["status"]!["devices"]!.AsArray(), Has.Count.EqualTo(1));
        value["status"]!.AsObject().Remove("allocation");
        value = await SendAsync(HttpMethod.Put, $"{Claims}/reported/status", value);
        Assert.That(value["status"]?["devices"], Is.Null);
    }

    [Test]
    public async Task PriorityClass_Described_IsNobodysWork()
    {
        const string Classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        JsonNode value = KindSamples.Create(Objects.SchedulingV1.PriorityClass.Definition);
        value["metadata"]!["name"] = "described";
        value = await SendAsync(HttpMethod.Post, Classes, value);
        value["description"] = "For the web";
        value = await SendAsync(HttpMethod.Put, $"{Classes}/described", value);
        Assert.That((int?)value["metadata"]!["generation"], Is.EqualTo(1));
    }

    [Test]
    public async Task IPAddress_IsNamedByItself()
    {
        const string Addresses = "/apis/networking.k8s.io/v1/ipaddresses";
        JsonNode value = KindSamples.Create(Objects.NetworkingV1.IPAddress.Definition);
        value["metadata"] = JsonNode.Parse("""{"generateName":"fd00::7"}""");
        JsonNode stored = await SendAsync(HttpMethod.Post, Addresses, value);
        Assert.That((string?)stored["metadata"]!["name"], Is.EqualTo("fd00::7"));
        (int code, JsonNode status) = await _server.SendAsync(HttpMethod.Post, Addresses, value.ToJsonString());
        Assert.That((code, (string?)status["message"]), Is.EqualTo((409,
            "ipaddresses.networking.k8s.io \"fd00::7\" already exists, the server was not able to generate a unique "
            + "name for the object")));
        value["metadata"] = JsonNode.Parse("""{"name":"10.0.0.07"}""");
        (code, status) = await _server.SendAsync(HttpMethod.Post, Addresses, value.ToJsonString());
        Assert.That((code, (string?)status["message"]), Is.EqualTo((422,
            "IPAddress.networking.k8s.io \"10.0.0.07\" is invalid: metadata.name: Invalid value: \"10.0.0.07\": must "
            + "not have leading 0s")));
    }

    [Test]
    public async Task PersistentVolume_InTheSamePhase_KeepsItsDate()
    {
        const string Volumes = "/api/v1/persistentvolumes";
        JsonNode value = KindSamples.Create(Objects.CoreV1.PersistentVolume.Definition);
        value["metadata"]!["name"] = "dated";
        value = await SendAsync(HttpMethod.Post, Volumes, value);
        string? date = (string?)value["status"]!["lastPhaseTransitionTime"];
        value["status"] = JsonNode.Parse("""{"phase":"Pending","message":"waits"}""");
        value = await SendAsync(HttpMethod.Put, $"{Volumes}/dated/status", value);
        Assert.That((date, (string?)value["status"]!["message"]), Is.EqualTo(
            ((string?)value["status"]!["lastPhaseTransitionTime"], "waits")));
    }

    [Test]
    public async Task Pod_StatusThatKnowsNothingOfClaims_KeepsThem()
    {
        JsonNode value = await SendAsync(HttpMethod.Post, $"{Core}/pods", JsonNode.Parse("""
            {"metadata":{"name":"claiming"},"spec":{"resourceClaims":[{"name":"gpu","resourceClaimTemplateName":"t"}],
              "containers":[{"name":"a","image":"a"}]}}
            """)!);
        value["status"]!["resourceClaimStatuses"] = JsonNode.Parse("""[{"name":"gpu","resourceClaimName":"c"}]""");
        value = await SendAsync(HttpMethod.Put, $"{Core}/pods/claiming/status", value);
        value["status"]!.AsObject().Remove("resourceClaimStatuses");
        value = await SendAsync(HttpMethod.Put, $"{Core}/pods/claiming/status", value);
        Assert.That((string?)value["status"]!["resourceClaimStatuses"]?[0]!["resourceClaimName"], Is.EqualTo("c"));
    }

    [Test]
    public async Task Update_WithoutVersion_IsRefusedWhereOneIsDemanded()
    {
        JsonNode lease = JsonNode.Parse("""{"metadata":{"name":"leader"},"spec":{"holderIdentity":"a"}}""")!;
        (int first, _) = await _server.SendAsync(HttpMethod.Put, $"{Leases}/leader", lease.ToJsonString());
        (int second, JsonNode status) =
            await _server.SendAsync(HttpMethod.Put, $"{Leases}/leader", lease.ToJsonString());
        Assert.That((first, second), Is.EqualTo((201, 422)));
        Assert.That((string?)status["message"], Is.EqualTo(
            "leases.coordination.k8s.io \"leader\" is invalid: metadata.resourceVersion: Invalid value: 0: must be "
            + "specified for an update"));
    }

    private static JsonNode Deployment(string name)
    {
        JsonNode value = KindSamples.Create(Objects.AppsV1.Deployment.Definition);
        value["metadata"]!["name"] = name;
        return value;
    }

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, JsonNode body)
    {
        (int code, JsonNode response) = await _server.SendAsync(method, path, body.ToJsonString());
        Assert.That(code, Is.EqualTo(method == HttpMethod.Post ? 201 : 200), response.ToJsonString());
        return response;
    }
}
