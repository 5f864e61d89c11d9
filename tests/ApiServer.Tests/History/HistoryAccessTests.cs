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
    public async Task Namespace_MadeAgain_ShowsItsPredecessor_OnlyWithRightsInAllNamespaces()
    {
        const string Space = "/api/v1/namespaces/let";
        await _server.ExpectAsync(201, HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"let"}}""");
        string version = (string)(await _server.GetAsync(ChangesIn("let")))["resourceVersion"]!;
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("let"), MapOf("former", "private"));
        string then = Now();
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{MapsIn("let")}/former");
        await _server.FinishNamespaceAsync(Space);
        await _server.GrantAsync("""
            role let/tenant
             read core: configmaps namespaces
             read history.keelson: changes
             to user:tenant user:auditor
            clusterrole auditor
             read history.keelson: changes
             to user:auditor
            """);
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("let"), MapOf("later", "own"));

        using HttpClient tenant = _server.CreateUser("tenant");
        using HttpClient auditor = _server.CreateUser("auditor");
        const string Former = "resource=cm&name=former";
        foreach (string query in (string[])["controllers=true", Former, $"{Former}&at={then}", $"at={then}"])
        {
            async Task<string> ReadAsync(HttpClient client) =>
                $"{(await client.SendAsync(HttpMethod.Get, $"{ChangesIn("let")}?{query}")).Body}";
            Assert.That(await ReadAsync(tenant), Does.Not.Match("private|deleted|deleting|orbidden"), query);
            Assert.That(await ReadAsync(auditor), Does.Not.Contain("private"), query);
            Assert.That(await ReadAsync(_server.Admin), Does.Contain("private"), query);
        }

        Assert.That($"{(await auditor.SendAsync(HttpMethod.Get, All)).Body}", Does.Contain("an earlier namespace"));
        using var lines = new StreamReader(await tenant.GetStreamAsync(
            new Uri($"{ChangesIn("let")}?watch=true&resource=cm&resourceVersion={version}", UriKind.Relative)));
        Assert.That(await lines.ReadLineAsync(), Does.Contain("key: own"));

        await _server.ExpectAsync(
            200, HttpMethod.Delete, "/apis/rbac.authorization.k8s.io/v1/namespaces/let/rolebindings/tenant");
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("let"), MapOf("next", "x"));
        Assert.That(await lines.ReadLineAsync(), Is.Null, "a watch ends with its right");
    }

    [Test]
    public async Task Token_OfAPage_NamesNoObjectThatTheUserHasNotGot()
    {
        using HttpClient client = _server.CreateUser("historian");
        JsonNode page = (await client.SendAsync(HttpMethod.Get, $"{ChangesIn("shop")}?limit=1")).Body;
        Assert.That(Encoding.UTF8.GetString(Convert.FromHexString($"{page["continue"]}")), Does.Match("^[0-9a-f]+$"));
    }

    [Test]
    public async Task Namespace_AtATime_HasOnlyTheKindsThatTheUserMayList()
    {
        using HttpClient client = _server.CreateUser("both");
        JsonNode page = (await client.SendAsync(HttpMethod.Get, $"{ChangesIn("shop")}?at={Now()}")).Body;
        Assert.That(page["documents"]!.AsArray().GetValues<string>().Single(), Does.Contain("findme"));
        Assert.That($"{page["omitted"]}", Does.Contain("namespaces/shop").And.Contain("all roles.rbac"));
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
