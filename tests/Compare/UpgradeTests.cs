using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Compare.Generators;
using Keelson.Compare.Running;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Servers;
using NUnit.Framework;

namespace Keelson.Compare;

/// <summary>
/// Goal: a cluster that began without a stored version only warns of these errors, and no other does.
/// </summary>
[Category("Long")]
internal sealed class UpgradeTests
{
    private static readonly RecordedCase[] Cases = [.. RecordedCase.Parse(EmbeddedFiles.Read("accepted"))];

    [TestCase(34)]
    [TestCase(36)]
    public async Task UpgradedCluster_AcceptsThem_AlsoWithAHigherVersion(int minor)
    {
        await using TestServer server = await TestServer.StartAsync(new KubernetesVersion(minor), BeginEarlierAsync);

        JsonNode[] responses = await ReplayAsync(server, Cases);

        Assert.That(responses.Where(static each => (int)each["code"]! >= 300).Select(JsonTrees.Text), Is.Empty);
        Assert.That(
            responses.Select(static each => each["warnings"].Text()),
            Has.Some.Contains("seLinuxChangePolicy").And.Some.Contains("a new cluster refuses this"));
    }

    [Test]
    public async Task NewCluster_RefusesThem()
    {
        await using TestServer server = await TestServer.StartAsync(DescribedKinds.Version);

        JsonNode[] responses = await ReplayAsync(server, Cases);

        Assert.That(responses.Select(static each => (int)each["code"]!), Is.Not.Empty.And.All.InRange(400, 422));
    }

    [TestCase(35, false, "int32", "2147483648", 201)]
    [TestCase(36, false, "int32", "2147483648", 422)]
    [TestCase(36, false, "int32", "-2147483648", 201)]
    [TestCase(36, false, "float", "1e39", 422)]
    [TestCase(36, true, "int32", "2147483648", 201)]
    public async Task CustomNumber_BeyondItsFormat_IsRefusedByANewClusterFrom136(
        int minor, bool isUpgraded, string format, string number, int code)
    {
        string type = format == "float" ? "number" : "integer";
        await using TestServer server =
            await TestServer.StartAsync(new KubernetesVersion(minor), isUpgraded ? BeginEarlierAsync : null);
        Step define = new("POST", Step.Definitions, JsonNode.Parse($$"""
            {"metadata":{"name":"boats.example.org"},"spec":{"group":"example.org","scope":"Cluster",
              "names":{"plural":"boats","kind":"Boat"},"versions":[{"name":"v1","served":true,"storage":true,"schema":{
                "openAPIV3Schema":{"type":"object","properties":{"a":{"type":"{{type}}","format":"{{format}}"} } }
            } }] } }
            """));
        Step create = new("POST", "/apis/example.org/v1/boats", JsonNode.Parse($$"""
            {"apiVersion":"example.org/v1","kind":"Boat","a":{{number}},"metadata":{"name":"a"} }
            """));

        JsonNode response = (await ReplayAsync(server, [new([define, create], null)]))[0];

        Assert.That((int)response["code"]!, Is.EqualTo(code), response.Text());
        Assert.That(
            response.Text().Contains($"Checked value must be of type {type} with format {format} in a"),
            Is.EqualTo(isUpgraded || code == 422));
    }

    /// <summary>Such a store has objects, but no version.</summary>
    private static async Task BeginEarlierAsync(IKeyValueStore store) => await store.PutAsync(
        new PutCommand(
            "/registry/namespaces/default"u8.ToArray(),
            """{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"default","uid":"1"}}"""u8.ToArray()),
        CancellationToken.None);

    private static async Task<JsonNode[]> ReplayAsync(TestServer server, RecordedCase[] cases)
    {
        using HttpMessageInvoker http = server.ConnectPlainly();
        var compared = new ComparedServer(http, new Uri(server.Address));
        await compared.PrepareAsync();
        List<JsonNode> responses = [];
        foreach (RecordedCase recorded in cases)
        {
            responses.Add(await CaseRun.ReplayAsync(compared, recorded.Steps));
        }

        return [.. responses];
    }
}
