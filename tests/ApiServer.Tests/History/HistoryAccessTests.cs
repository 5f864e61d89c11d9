using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Audit;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Extensions;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: the history takes a right of its own, shows no more than other rights do, and is audited.</summary>
internal sealed class HistoryAccessTests
{
    private readonly ConcurrentQueue<string> _audited = new();
    private readonly string _policy = Path.GetTempFileName();
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(_policy, """
            apiVersion: audit.k8s.io/v1
            kind: Policy
            rules: [{level: Metadata, resources: [{group: history.keelson}]}]
            """);
        var audit = new AuditOptions(_policy) { Log = line => _audited.Enqueue(Encoding.UTF8.GetString(line)) };
        _server = await TestApiServer.StartAsync(options => options with { Audit = audit, History = new() });
        await _server.GrantAsync("""
            role shop/reads
             read core: configmaps
             to user:reader user:both
            role shop/remembers
             list history.keelson: changes
             to user:historian user:both
            role shop/remembers-one
             list history.keelson: changes named a
             to user:narrow
            """);
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("shop"), MapOf("a", "findme"));
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        File.Delete(_policy);
    }

    [TestCase("reader", "shop", "", 403)]
    [TestCase("both", "shop", "", 200)]
    [TestCase("both", "shop", "watch=true", 403)]
    [TestCase("both", "default", "", 403)]
    [TestCase("both", "", "", 403)]
    [TestCase("both", "shop", "resource=clusterroles", 403)]
    [TestCase("both", "shop", "resource=node&name=shop", 403)]
    [TestCase("both", "shop", "resource=namespace&name=default", 403)]
    [TestCase("both", "shop", "resource=namespace&name=shop", 200)]
    [TestCase("narrow", "shop", "fieldSelector=metadata.name=a", 400)]
    [TestCase("historian", "shop", "resource=cm&name=a&at=2100-01-01T00:00:00Z", 403)]
    [TestCase("both", "shop", "resource=cm&name=a&at=2100-01-01T00:00:00Z", 200)]
    public async Task Request_OfAUser_IsDecidedByRoles(string user, string space, string query, int code)
    {
        using HttpClient client = _server.CreateUser(user);
        string path = space.Length > 0 ? ChangesIn(space) : All;
        Assert.That((await client.SendAsync(HttpMethod.Get, $"{path}?{query}")).Code, Is.EqualTo(code));
    }

    [TestCase("historian", false)]
    [TestCase("both", true)]
    public async Task Content_OfAChange_TakesTheRightToItsObject(string user, bool isShown)
    {
        using HttpClient client = _server.CreateUser(user);
        JsonNode page = (await client.SendAsync(HttpMethod.Get, ChangesIn("shop"))).Body;
        Assert.That((string?)page["items"]![0]!["name"], Is.EqualTo("a"));
        Assert.That(page.ToJsonString().Contains("findme", StringComparison.Ordinal), Is.EqualTo(isShown));
        Assert.That(page.ToJsonString(), Does.Contain("\"Role\"").And.Not.Contain("verbs"));
    }

    [Test]
    public async Task Read_OfTheHistory_IsAudited()
    {
        using HttpClient client = _server.CreateUser("historian");
        await client.SendAsync(HttpMethod.Get, $"{ChangesIn("shop")}?resource=secret&name=audited");

        JsonNode line = JsonNode.Parse(
            _audited.First(static line => line.Contains("name=audited", StringComparison.Ordinal)))!;
        Assert.That(
            $"{line["user"]!["username"]} {line["verb"]} {line["objectRef"]!["resource"]}", Is.EqualTo(
                "historian list changes"));
    }

    [Test]
    public async Task Discovery_DoesNotListIt_AndNoVerbChangesIt()
    {
        Assert.That($"{await _server.GetAsync("/apis")}", Does.Not.Contain("history"));
        await _server.ExpectAsync(405, HttpMethod.Delete, ChangesIn("shop"));
    }
}
