using System.Text.Json.Nodes;
using Keelson.Etcd;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>
/// Goal: a cluster's version changes only when its owner says so and all masters can follow; then all do.
/// </summary>
[Category("Long")]
public sealed class ClusterVersionTests
{
    private const string Policies = "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies";

    private DirectoryInfo _folder = null!;
    private StoreNode _store = null!;

    [SetUp]
    public async Task StartStoreAsync()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-version-");
        _store = await TestApiServer.StartStoreAsync(_folder.FullName);
    }

    [TearDown]
    public async Task StopStoreAsync()
    {
        await _store.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [TestCase(null, null, 36)]
    [TestCase(34, null, 34)]
    [TestCase(35, null, 35)]
    [TestCase(34, 35, 35)]
    [TestCase(35, 34, 35)]
    public async Task NextStart_ServesTheStoredVersion_OrAHigherOneThatIsAskedFor(int? first, int? second, int served)
    {
        await (await StartAsync(first)).DisposeAsync();
        await using TestApiServer server = await StartAsync(second);
        Assert.That(await VersionOfAsync(server), Does.StartWith($"v1.{served}."));
    }

    [Test]
    public async Task RunningServer_FollowsARaise_WithKindsFieldsAndRoles()
    {
        const string NewRole =
            "/apis/rbac.authorization.k8s.io/v1/clusterroles/system:controller:device-taint-eviction-controller";
        async Task<(int Policies, int Role, bool HasField)> ProbeAsync(TestApiServer server) => (
            (await server.SendAsync(HttpMethod.Get, Policies)).Code,
            (await server.SendAsync(HttpMethod.Get, NewRole)).Code,
            (await server.Admin.GetStringAsync("/openapi/v3/api/v1")).Contains("declaredFeatures"));
        await using TestApiServer running = await StartAsync(34);
        Assert.That(await ProbeAsync(running), Is.EqualTo((404, 404, false)));

        await using TestApiServer raising = await StartAsync(36);

        await Assert.ThatAsync(() => ProbeAsync(running), Is.EqualTo((200, 200, true)).After(20_000, 20));
    }

    [TestCase("/registry/apiservers/192.0.2.1:6443", "192.0.2.1:6443", TestName = "An older server runs")]
    [TestCase("/registry/masterversions/m2", "m2", TestName = "An older master is down")]
    public async Task NewVersion_WaitsForOlderMasters(string key, string named)
    {
        await (await StartAsync(34)).DisposeAsync();
        await PutAsync("/registry/masterversions/m2", "1.36");
        await PutAsync(key, "");
        using var log = new RecordingLoggers();
        await using TestApiServer server = await TestApiServer.StartAsync(
            static options => options with
            {
                EmulatedVersion = new(36),
                MasterName = "m1",
                ListMasters = static () => Task.FromResult<IReadOnlyList<string>>(["m1", "m2"]),
            },
            _store.KeyValues,
            logger: log.CreateLogger(""));
        Assert.That(await VersionOfAsync(server), Does.StartWith("v1.34."));
        Assert.That(log.Values, Has.One.Contains(named));

        await PutAsync(key, "1.36");
        await Assert.ThatAsync(() => VersionOfAsync(server), Does.StartWith("v1.36.").After(20_000, 50));
    }

    [Test]
    public async Task Server_DoesNotStart_InANewerCluster()
    {
        await PutAsync("/registry/clusterversion", "1.99");
        await Assert.ThatAsync(() => StartAsync(null), Throws.TypeOf<IOException>().With.Message.Contains("1.99"));
    }

    private static async Task<string> VersionOfAsync(TestApiServer server) =>
        (string)JsonNode.Parse(await server.Admin.GetStringAsync("/version"))!["gitVersion"]!;

    private async Task PutAsync(string key, string value) => await _store.KeyValues!.PutAsync(
        new PutCommand(System.Text.Encoding.UTF8.GetBytes(key), System.Text.Encoding.UTF8.GetBytes(value)), default);

    private Task<TestApiServer> StartAsync(int? minor) => TestApiServer.StartAsync(
        options => options with { EmulatedVersion = minor is { } given ? new(given) : null }, _store.KeyValues);
}
