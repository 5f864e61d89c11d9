using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: only a user with a cluster-wide right can mark a claim for the data of a deleted one.</summary>
public sealed class VolumeRecoveryTests
{
    private const string Claims = "/api/v1/namespaces/default/persistentvolumeclaims";
    private const string Mark = "volumes.keelson/recover";
    private const string Marked = $$""" "annotations":{"{{Mark}}":"true"} """;
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";

    private TestApiServer _server = null!;
    private HttpClient _tenant = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        _tenant = _server.CreateUser("tenant");
        await _server.SendAsync(HttpMethod.Post, $"{Rbac}/rolebindings", """
            {"metadata":{"name":"all"},"subjects":[{"kind":"User","name":"tenant"}],
            "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"}}
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _tenant.Dispose();
        await _server.DisposeAsync();
    }

    [TestCase("restored", "pvc-1", true)]
    [TestCase("static", "disk", false)]
    [TestCase("new", "", false)]
    public async Task Administrator_MarksAClaim_OfAProvisionedVolume(string name, string volume, bool isMarked) =>
        Assert.That(await CreateAsync(_server.Admin, $"\"name\":\"{name}\"", volume), Is.EqualTo(isMarked));

    [Test]
    public async Task Administrator_MarksNoClaim_WhoseTenantCouldStillChooseTheVolume() =>
        Assert.That(await CreateAsync(_server.Admin, $"\"name\":\"open\",{Marked}", volume: ""), Is.False);

    [Test]
    public async Task Administrator_MarksNoClaim_ThatDeclines_AlsoWhenItIsAppliedAgain()
    {
        const string Declines = $$""" "annotations":{"{{Mark}}":"false"} """;

        Assert.That(await CreateAsync(_server.Admin, $"\"name\":\"doubtful\",{Declines}", "pvc-3"), Is.False);
        Assert.That(await PatchAsync(_server.Admin, "doubtful", $$"""{"metadata":{ {{Declines}} } }"""), Is.False);
    }

    [Test]
    public async Task Tenant_WithAllRightsInTheNamespace_CannotMarkAClaim_ButKeepsTheAdministratorsMark()
    {
        const string Patch = $$"""{"metadata":{ {{Marked}} } }""";

        Assert.That(await CreateAsync(_tenant, $"\"name\":\"data\",{Marked}", "pvc-2"), Is.False);
        Assert.That(await PatchAsync(_tenant, "data", Patch), Is.False);
        Assert.That(await PatchAsync(_tenant, "data/status", Patch), Is.False);

        Assert.That(await PatchAsync(_server.Admin, "data", Patch), Is.True);
        Assert.That(await PatchAsync(_tenant, "data", """{"metadata":{"labels":{"a":"b"}}}"""), Is.True);
    }

    private static Task<bool> CreateAsync(HttpClient user, string metadata, string volume) => IsMarkedAsync(
        user,
        new HttpRequestMessage(HttpMethod.Post, Claims)
        {
            Content = new StringContent(
                $$"""
                {"metadata":{ {{metadata}} },"spec":{"volumeName":"{{volume}}","accessModes":["ReadWriteOnce"],
                "resources":{"requests":{"storage":"1Gi"} } } }
                """,
                Encoding.UTF8,
                "application/json"),
        });

    private static Task<bool> PatchAsync(HttpClient user, string path, string patch) => IsMarkedAsync(
        user,
        new HttpRequestMessage(HttpMethod.Patch, $"{Claims}/{path}")
        {
            Content = new StringContent(patch, Encoding.UTF8, "application/merge-patch+json"),
        });

    private static async Task<bool> IsMarkedAsync(HttpClient user, HttpRequestMessage request)
    {
        using HttpResponseMessage response = await user.SendAsync(request);
        JsonNode claim = await TestApiServer.ReadAsync(response);
        Assert.That(response.IsSuccessStatusCode, claim.ToJsonString());
        return claim["metadata"]!["annotations"]?[Mark] is not null;
    }
}
