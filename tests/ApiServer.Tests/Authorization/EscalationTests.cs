using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>
/// Goal: no user gains permissions that they were not given. Ann administers the namespace "a": she may write roles and
/// bindings there, and read its ConfigMaps.
/// </summary>
public sealed class EscalationTests
{
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";
    private const string Roles = $"{Rbac}/namespaces/a/roles";
    private const string Bindings = $"{Rbac}/namespaces/a/rolebindings";
    private const string ReadMaps = """{"apiGroups":[""],"resources":["configmaps"],"verbs":["get"]}""";
    private const string ReadSecrets = """{"apiGroups":[""],"resources":["secrets"],"verbs":["get"]}""";
    private const string NotHeld = "is attempting to grant RBAC permissions not currently held:\n";

    private TestApiServer _server = null!;
    private HttpClient _ann = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        _ann = _server.CreateUser("ann", "developers");
        await _server.GrantAsync("""
            role a/runs
             read,write rbac.authorization.k8s.io: roles rolebindings
             get core: configmaps
             to user:ann
            role a/maps
             get core: configmaps
            role a/secrets
             get core: secrets
            clusterrole writes-cluster-roles
             read,write rbac.authorization.k8s.io: clusterroles clusterrolebindings
             to user:ann
            """);
    }

    [OneTimeTearDown]
    public async Task StopServer()
    {
        _ann.Dispose();
        await _server.DisposeAsync();
    }

    [Test]
    public async Task Role_WithWhatItsWriterHolds_IsTaken()
    {
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, Roles, Role("fair", ReadMaps));
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
    }

    [TestCase(ReadSecrets, """{APIGroups:[""], Resources:["secrets"], Verbs:["get"]}""")]
    [TestCase("""{"apiGroups":["*"],"resources":["*"],"verbs":["*"]}""",
        """{APIGroups:["*"], Resources:["*"], Verbs:["*"]}""")]
    [TestCase("""{"apiGroups":[""],"resources":["configmaps"],"verbs":["*"]}""",
        """{APIGroups:[""], Resources:["configmaps"], Verbs:["*"]}""")]
    public async Task Role_WithMore_IsRefused(string rule, string missing)
    {
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, Roles, Role("greedy", rule));
        Assert.That(code, Is.EqualTo(403));
        Assert.That((string?)response["message"], Is.EqualTo(
            "roles.rbac.authorization.k8s.io \"greedy\" is forbidden: user \"ann\" "
            + $"(groups=[\"developers\" \"system:authenticated\"]) {NotHeld}{missing}"));
    }

    [Test]
    public async Task Role_ThatGetsMoreLater_IsRefused()
    {
        await _ann.SendAsync(HttpMethod.Post, Roles, Role("patient", ReadMaps));
        (int code, JsonNode response) =
            await _ann.SendAsync(HttpMethod.Put, $"{Roles}/patient", Role("patient", $"{ReadMaps},{ReadSecrets}"));
        Assert.That(code, Is.EqualTo(403), response.ToJsonString());
        Assert.That((string?)response["message"], Does.Contain(NotHeld));
    }

    // The garbage collector must be able to clean up roles that grant more than it has.
    [Test]
    public async Task Role_WhoseKeepersChange_NeedsNoMore()
    {
        (_, JsonNode role) = await _ann.SendAsync(HttpMethod.Get, $"{Roles}/secrets");
        role["metadata"]!["finalizers"] = new JsonArray("example.com/keeper");
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Put, $"{Roles}/secrets", role.ToJsonString());
        Assert.That(code, Is.EqualTo(200), response.ToJsonString());
    }

    [TestCase("Role", "maps", 201)]
    [TestCase("Role", "secrets", 403)]
    [TestCase("Role", "nobody", 404)]
    [TestCase("ClusterRole", "view", 403)]
    [TestCase("ClusterRole", "cluster-admin", 403)]
    [TestCase("ClusterRole", "nobody", 404)]
    public async Task Binding_GivesAtMostWhatItsWriterHolds(string kind, string role, int code)
    {
        string body = Binding("RoleBinding", $"{kind.ToLowerInvariant()}-{role}", kind, role);
        (int found, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, Bindings, body);
        Assert.That(found, Is.EqualTo(code), response.ToJsonString());
    }

    [Test]
    public async Task ClusterRoleBinding_ToOneself_IsRefused()
    {
        (int code, JsonNode response) = await _ann.SendAsync(
            HttpMethod.Post,
            $"{Rbac}/clusterrolebindings",
            Binding("ClusterRoleBinding", "mine", "ClusterRole", "cluster-admin"));
        Assert.That(code, Is.EqualTo(403), response.ToJsonString());
        Assert.That((await _ann.SendAsync(HttpMethod.Get, "/api/v1/namespaces/b/configmaps")).Code, Is.EqualTo(403));
    }

    // An aggregated role could later collect any rule.
    [Test]
    public async Task ClusterRole_ThatCollects_IsForAdministrators()
    {
        const string Body = """
            {"metadata":{"name":"magnet"},"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}}]}}
            """;
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, $"{Rbac}/clusterroles", Body);
        Assert.That(code, Is.EqualTo(403));
        Assert.That((string?)response["message"], Is.EqualTo(
            "clusterroles.rbac.authorization.k8s.io \"magnet\" is forbidden: must have cluster-admin privileges to use "
            + "the aggregationRule"));
    }

    // A controller replaces the rules, but until then they are like any others.
    [Test]
    public async Task ClusterRole_ThatAggregatesWithInvalidRules_IsRefused()
    {
        const string Aggregation = """ "aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}}]} """;
        const string Place = $"{Rbac}/clusterroles";
        (int invalid, JsonNode response) = await _server.SendAsync(
            HttpMethod.Post, Place, $$"""{"metadata":{"name":"odd"},"rules":[{}],{{Aggregation}}}""");
        (int valid, _) = await _server.SendAsync(
            HttpMethod.Post, Place, $$"""{"metadata":{"name":"even"},"rules":[{{ReadMaps}}],{{Aggregation}}}""");
        (int changed, _) = await _server.SendAsync(
            HttpMethod.Put, $"{Place}/even", $$"""{"metadata":{"name":"even"},"rules":[{}],{{Aggregation}}}""");
        Assert.That((invalid, valid, changed), Is.EqualTo((422, 201, 422)));
        Assert.That((string?)response["message"], Does.Contain("rules[0].verbs: Required value"));
    }

    [Test]
    public async Task Escalate_AndBind_AreAllowedWhereARuleSaysSo()
    {
        await _server.GrantAsync("""
            role c/trusted
             create,escalate rbac.authorization.k8s.io: roles
             create rbac.authorization.k8s.io: rolebindings
             bind rbac.authorization.k8s.io: clusterroles named view
             to user:ann
            """);
        const string Place = $"{Rbac}/namespaces/c";
        (int role, _) = await _ann.SendAsync(HttpMethod.Post, $"{Place}/roles", Role("any", ReadSecrets));
        (int view, _) = await _ann.SendAsync(
            HttpMethod.Post, $"{Place}/rolebindings", Binding("RoleBinding", "view", "ClusterRole", "view"));
        (int edit, _) = await _ann.SendAsync(
            HttpMethod.Post, $"{Place}/rolebindings", Binding("RoleBinding", "edit", "ClusterRole", "edit"));
        Assert.That((role, view, edit), Is.EqualTo((201, 201, 403)));
    }

    private static string Role(string name, string rules) =>
        $$"""{"metadata":{"name":"{{name}}"},"rules":[{{rules}}]}""";

    private static string Binding(string kind, string name, string roleKind, string role) => $$"""
        {
          "kind":"{{kind}}","apiVersion":"rbac.authorization.k8s.io/v1","metadata":{"name":"{{name}}"},
          "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"{{roleKind}}","name":"{{role}}"},
          "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"ann"}]
        }
        """;
}
