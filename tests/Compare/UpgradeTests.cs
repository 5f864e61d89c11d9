using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Compare.Generators;
using Keelson.Compare.Running;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Servers;
using NUnit.Framework;

namespace Keelson.Compare;

/// <summary>Goal: what Keelson 0.3 accepted is accepted after an upgrade, and only there.</summary>
internal sealed class UpgradeTests
{
    private static readonly RecordedCase[] Cases = [.. RecordedCase.Parse(EmbeddedFiles.Read("accepted"))];

    [TestCase(34)]
    [TestCase(36)]
    public async Task UpgradedCluster_AcceptsThem_AlsoWithAHigherVersion(int minor)
    {
        await using TestServer server = await TestServer.StartAsync(new KubernetesVersion(minor), BeginEarlierAsync);

        JsonNode[] responses = await ReplayAsync(server);

        Assert.That(responses.Where(static each => (int)each["code"]! >= 300).Select(JsonTrees.Text), Is.Empty);
        Assert.That(
            responses.Select(static each => each["warnings"].Text()),
            Has.Some.Contains("seLinuxChangePolicy").And.Some.Contains("a new cluster refuses this"));
    }

    [Test]
    public async Task NewCluster_RefusesThem()
    {
        await using TestServer server = await TestServer.StartAsync(DescribedKinds.Version);

        JsonNode[] responses = await ReplayAsync(server);

        Assert.That(responses.Select(static each => (int)each["code"]!), Is.Not.Empty.And.All.InRange(400, 422));
    }

    /// <summary>Such a store has objects, but no version.</summary>
    private static async Task BeginEarlierAsync(IKeyValueStore store) => await store.PutAsync(
        new PutCommand(
            "/registry/namespaces/default"u8.ToArray(),
            """{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"default","uid":"1"}}"""u8.ToArray()),
        CancellationToken.None);

    private static async Task<JsonNode[]> ReplayAsync(TestServer server)
    {
        using HttpMessageInvoker http = server.ConnectPlainly();
        var compared = new ComparedServer(http, new Uri(server.Address));
        await compared.PrepareAsync();
        List<JsonNode> responses = [];
        foreach (RecordedCase recorded in Cases)
        {
            responses.Add(await CaseRun.ReplayAsync(compared, recorded.Steps));
        }

        return [.. responses];
    }
}
