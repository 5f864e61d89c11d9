using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Tests.Admission;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tokens;
using Keelson.Rpc.Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: in a whole server, issuers and proxies name users, and every question reaches the webhook.</summary>
[Category("Long")]
internal sealed class OutsideIdentityTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
    private const string Allowed = """{"allowed":true}""";

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-identity-").FullName;
    private readonly Authority _proxies = Authority.Create("proxies", DateTimeOffset.UtcNow);
    private readonly TestReviewer _hook = new();
    private TestWebhook _tls = null!;
    private TestIssuer _issuer = null!;
    private TestApiServer _server = null!;
    private HttpClient _ann = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _issuer = new TestIssuer(_tls = await TestWebhook.StartAsync());
        var access = new AccessOptions
        {
            AuthenticationFile = Write("users", $$"""
                apiVersion: apiserver.config.k8s.io/v1beta1
                kind: AuthenticationConfiguration
                anonymous: {enabled: true, conditions: [{path: /livez}]}
                jwt: [{{_issuer.Section()}}]
                """),
            TokenWebhook = new("", "v1", TimeSpan.Zero, TimeSpan.Zero),
            AuthorizationModes = ["Node", "Webhook", "RBAC"],
            AuthorizationWebhook = new("", "v1", TimeSpan.Zero, TimeSpan.Zero),
            ReadKubeconfig = _hook.Connect,
            RequestHeaders = new(Write("ca", _proxies.Certificate.ExportCertificatePem()), ["gate"], ["X-User"])
            {
                UidHeaders = ["X-Uid"],
                GroupHeaders = ["X-Group"],
                ExtraPrefixes = ["X-Extra-"],
            },
            ServiceAccounts = new()
            {
                Issuers = ["https://new.invalid", ServiceAccountOptions.DefaultIssuer],
                Audiences = ["api"],
                KeysUrl = new Uri("https://keys.invalid/all"),
                LifetimeMax = TimeSpan.FromHours(2),
            },
        };
        _server = await TestApiServer.StartAsync(options => options with { Access = access });
        _ann = _server.CreateUser("ann");
    }

    [SetUp]
    public void Reset()
    {
        _hook.Response = static _ => "{}";
        _hook.Reviews.Clear();
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _ann.Dispose();
        await _server.DisposeAsync();
        await _tls.DisposeAsync();
        _proxies.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [TestCase("ann", "{}", "authentication_attempts{result=\"success\"}", 2)]
    [TestCase("nobody", "{}", "authentication_attempts{result=\"failure\"}", 1)]
    [TestCase("forger", "{}", "authentication_attempts{result=\"error\"}", 1)]
    [TestCase("ann", Allowed, "authorization_attempts_total{result=\"allowed\"}", 2)]
    [TestCase("ann", "{}", "authorization_attempts_total{result=\"no-opinion\"}", 1)]
    [TestCase("ann", """{"denied":true}""", "authorization_attempts_total{result=\"denied\"}", 1)]
    [TestCase("ann", "404", "authorization_attempts_total{result=\"error\"}", 1)]
    [TestCase("forger", "{}", "authentication_duration_seconds_count{result=\"error\"}", 1)]
    [TestCase("ann", "{}", "authorization_duration_seconds_count{result=\"no-opinion\"}", 1)]
    [TestCase("ann", "{}", "authenticated_user_requests{username=\"other\"}", 2)]
    [TestCase("ann", Allowed, "_decisions_total{decision=\"allowed\",name=\"default\",type=\"Webhook\"}", 1)]
    [TestCase("ann", "{}", "_decisions_total{decision=\"denied\",name=\"rbac\",type=\"RBAC\"}", 0)]
    [TestCase("ann", """{"denied":true}""", "{decision=\"denied\",name=\"default\",type=\"Webhook\"}", 1)]
    [TestCase("ann", "404", "_fail_open_total{name=\"default\",result=\"error\"}", 1)]
    public async Task Request_AndTheScrapeAfterIt_AreCounted(string client, string status, string series, int added)
    {
        async Task<double> ReadAsync() =>
            ScrapeText.Parse(await _server.Admin.GetStringAsync(new Uri("/metrics", UriKind.Relative))).Samples
                .Single(sample => sample.Key.EndsWith(series, StringComparison.Ordinal)).Value;

        _hook.Response = _ => status;
        double before = await ReadAsync();
        await (client == "ann" ? _ann : _server.Anonymous).SendAsync(
            HttpMethod.Get, Maps, null, client == "forger" ? ["Authorization: Bearer wrong"] : []);
        Assert.That(await ReadAsync() - before, Is.EqualTo(added));
    }

    [Test]
    public async Task Tokens_OfTheIssuerAndTheWebhook_NameTheirUsers()
    {
        _hook.Response = static spec => spec["token"] is null ? "{}" : """
            {"authenticated":true,"user":{"username":"bob","uid":"7","groups":["a"],"extra":{"k":["v"]}}}
            """;
        Assert.That(
            await WhoAsync(_server.Anonymous, $"Authorization: Bearer {_issuer.Sign()}"),
            Is.EqualTo("""{"username":"ann","groups":["system:authenticated"]}"""));
        Assert.That(
            await WhoAsync(_server.Anonymous, "Authorization: Bearer opaque"),
            Is.EqualTo("""{"username":"bob","uid":"7","groups":["a","system:authenticated"],"extra":{"k":["v"]}}"""));
        (_, JsonNode huge) = await _server.SendAsync(
            HttpMethod.Post,
            "/apis/authentication.k8s.io/v1/tokenreviews",
            $$"""{"spec":{"token":"{{_issuer.Sign($"{{\"pad\":\"{new string('x', 1 << 20)}\"}}")}}"} }""");
        Assert.That((string?)huge["status"]!["error"], Is.EqualTo("invalid bearer token"));
    }

    [TestCase("/livez", 200)]
    [TestCase("/livez/ping", 401)]
    [TestCase("/version", 401)]
    public async Task Anonymous_IsOnlyForTheListedPaths(string path, int code) =>
        Assert.That((await _server.Anonymous.SendAsync(HttpMethod.Get, path)).Code, Is.EqualTo(code));

    [Test]
    public async Task Headers_CountOnlyFromAProxyWithAnAllowedName()
    {
        string[] headers = ["X-User: eve", "X-Uid: 1", "X-Group: a", "X-Extra-A%2Fb: c"];
        using var impostor = Authority.Create("proxies", DateTimeOffset.UtcNow);
        async Task<string> AskAsync(Authority signer, string name, string use = Authority.ClientAuthentication)
        {
            using HttpClient client = _server.CreateClient(
                signer.Sign(new($"CN={name}"), use, null, DateTimeOffset.UtcNow, TimeSpan.FromDays(1)));
            return await WhoAsync(client, headers);
        }

        Assert.That(
            await AskAsync(_proxies, "gate"),
            Is.EqualTo("""{"username":"eve","uid":"1","groups":["a","system:authenticated"],"extra":{"a/b":["c"]}}"""));
        Assert.That(await AskAsync(_proxies, "other"), Is.EqualTo("401"));
        Assert.That(await AskAsync(_proxies, "gate", Authority.ServerAuthentication), Is.EqualTo("401"));
        Assert.That(await AskAsync(impostor, "gate"), Is.EqualTo("401"));
        Assert.That(await AskAsync(_server.Certificates.Clients, "gate"), Does.StartWith("""{"username":"gate","""));
        Assert.That(await WhoAsync(_server.Anonymous, headers), Is.EqualTo("401"));
    }

    [Test]
    public async Task Headers_ThatArePublished_AreTakenFromEverybody()
    {
        (_, JsonNode map) = await _server.SendAsync(
            HttpMethod.Get, "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication");
        Assert.That(
            (string?)map["data"]!["requestheader-group-headers"], Is.EqualTo("""["X-Remote-Group","X-Group"]"""));
        Assert.That(
            (string?)map["data"]!["requestheader-client-ca-file"],
            Does.Contain(_proxies.Certificate.ExportCertificatePem()));

        var options = new RequestHeaderOptions(Path.Combine(_folder, "ca"), ["gate"], ["X-User"])
        {
            GroupHeaders = ["X-Group"],
            ExtraPrefixes = ["X-Extra-"],
        };
        HeaderDictionary headers = new() { ["x-group"] = "system:masters", ["x-extra-a"] = "b", ["Accept"] = "*/*" };
        X509Certificate2 users = _server.Certificates.Clients.Certificate, proxies = _proxies.Certificate;
        new RequestHeaders(options, new(() => [users]), TimeProvider.System, NullLogger.Instance)
            .Take(headers, certificate: null);
        Assert.That(headers.Keys, Is.EqualTo(["Accept"]));
        Assert.That(
            () => new RequestHeaders(options, new(() => [proxies]), TimeProvider.System, NullLogger.Instance),
            Throws.TypeOf<IOException>().With.Message.Contain("the users' CA"));
    }

    [TestCase("{}", 200)]
    [TestCase("""{"denied":true}""", 403)]
    [TestCase("404", 200)]
    public async Task Request_ThatRbacAllows_IsRefusedOnlyByADenial(string status, int code)
    {
        _hook.Response = _ => status;
        Assert.That((await _ann.SendAsync(HttpMethod.Get, "/version")).Code, Is.EqualTo(code));
        Assert.That((await _ann.SendAsync(HttpMethod.Get, Maps)).Code, Is.EqualTo(status == "404" ? 500 : 403));
        Assert.That((await _server.SendAsync(HttpMethod.Get, Maps)).Code, Is.EqualTo(200));
        Assert.That(_hook.Reviews, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Selectors_NarrowOnlyTheVerbsThatObeyThem()
    {
        const string Query = "?labelSelector=a%3Db,!c,d>1&fieldSelector=metadata.name!%3Dx";
        await _ann.SendAsync(HttpMethod.Get, Maps + Query);
        await _ann.SendAsync(HttpMethod.Get, $"{Maps}/m{Query}");
        Assert.That(_hook.Reviews.Select(
            static review => review["spec"]!["resourceAttributes"]!.ToJsonString()), Is.EqualTo(
        [
            """{"namespace":"default","verb":"list","version":"v1","resource":"configmaps","fieldSelector":"""
            + """{"requirements":[{"key":"metadata.name","operator":"NotIn","values":["x"]}]},"labelSelector":"""
            + """{"requirements":[{"key":"a","operator":"In","values":["b"]},"""
            + """{"key":"c","operator":"DoesNotExist"}]}}""",
            """{"namespace":"default","verb":"get","version":"v1","resource":"configmaps","name":"m"}""",
        ]));
    }

    [TestCase("impersonate", "GET", Maps, null)]
    [TestCase("create", "PUT", "/api/v1/namespaces/default/limitranges/l", """{"metadata":{"name":"l"}}""")]
    [TestCase("escalate", "POST", $"{Rbac}/roles", """
        {"metadata":{"name":"r"},"rules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}
        """)]
    [TestCase("bind", "POST", $"{Rbac}/rolebindings", """
        {"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"admin"}}
        """)]
    public async Task FurtherRight_IsGivenByTheWebhook(string verb, string method, string path, string? body)
    {
        string[] headers = verb == "impersonate" ? ["Impersonate-User: bob"] : [];
        _hook.Response = spec => $"{VerbOf(spec)}".StartsWith(verb, StringComparison.Ordinal) ? "{}" : Allowed;
        Assert.That((await _ann.SendAsync(new(method), path, body, headers)).Code, Is.EqualTo(403));
        _hook.Response = static _ => Allowed;
        Assert.That((await _ann.SendAsync(new(method), path, body, headers)).Code, Is.AnyOf(200, 201));
    }

    [Test]
    public async Task Approval_NeedsTheWebhooksRightForTheSigner()
    {
        const string Path = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string pem = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        (_, JsonNode made) = await _server.SendAsync(HttpMethod.Post, Path, $$"""
            {"metadata":{"name":"c"},"spec":{"signerName":"corp.example/a","usages":["client auth"],
             "request":"{{Convert.ToBase64String(System.Text.Encoding.ASCII.GetBytes(pem))}}"} }
            """);
        made["status"] = JsonNode.Parse("""{"conditions":[{"type":"Approved","status":"True"}]}""");
        _hook.Response = static spec => VerbOf(spec) == "approve" ? "{}" : Allowed;
        Assert.That((await _ann.SendAsync(HttpMethod.Put, $"{Path}/c/approval", $"{made}")).Code, Is.EqualTo(403));
        _hook.Response = static _ => Allowed;
        Assert.That((await _ann.SendAsync(HttpMethod.Put, $"{Path}/c/approval", $"{made}")).Code, Is.EqualTo(200));
    }

    [Test]
    public async Task Reviews_SayWhatTheWebhookSays()
    {
        const string Reviews = "/apis/authorization.k8s.io/v1";
        _hook.Response = static spec => VerbOf(spec) == "fly" ? """{"denied":true,"reason":"no wings"}""" : "{}";
        (_, JsonNode access) = await _ann.SendAsync(
            HttpMethod.Post,
            $"{Reviews}/selfsubjectaccessreviews",
            """{"spec":{"resourceAttributes":{"verb":"fly"}}}""");
        Assert.That(
            access["status"]!.ToJsonString(), Is.EqualTo("""{"allowed":false,"denied":true,"reason":"no wings"}"""));
        (_, JsonNode rules) = await _ann.SendAsync(
            HttpMethod.Post, $"{Reviews}/selfsubjectrulesreviews", """{"spec":{"namespace":"a"}}""");
        Assert.That((bool)rules["status"]!["incomplete"]!, Is.True);
    }

    [Test]
    public async Task Expression_OfAPolicy_WaitsForTheWebhook()
    {
        const string Policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
        await _server.SendAsync(HttpMethod.Post, $"{Policies}ies", """
            {"metadata":{"name":"p"},"spec":{"matchConstraints":{"resourceRules":[
              {"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["secrets"]}]},
             "variables":[{"name":"may","expression":"authorizer.requestResource.check('bless').allowed()"}],
             "validations":[{"expression":"authorizer.path('/a').check('get').allowed() && variables.may"}]}}
            """);
        await _server.SendAsync(HttpMethod.Post, $"{Policies}ybindings", """
            {"metadata":{"name":"p"},"spec":{"policyName":"p","validationActions":["Deny"]}}
            """);
        async Task<int> CreateAsync() => (await _ann.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/default/secrets", """{"metadata":{"name":"s"}}""")).Code;
        _hook.Response = static spec => VerbOf(spec) == "bless" ? "{}" : Allowed;
        Assert.That(await CreateAsync(), Is.EqualTo(422));
        _hook.Response = static _ => Allowed;
        Assert.That(await CreateAsync(), Is.EqualTo(201));
    }

    [Test]
    public async Task Tokens_OfServiceAccounts_FollowTheirOptions()
    {
        const string Accounts = "/api/v1/namespaces/default/serviceaccounts";
        (_, JsonNode account) = await _server.SendAsync(HttpMethod.Post, Accounts, """{"metadata":{"name":"a"}}""");
        (_, JsonNode made) =
            await _server.SendAsync(HttpMethod.Post, $"{Accounts}/a/token", """{"spec":{"expirationSeconds":90000}}""");
        string token = (string)made["status"]!["token"]!;
        JsonNode claims = JsonNode.Parse(Base64Url.DecodeFromChars(token.Split('.')[1]))!;
        Assert.That(
            ((string?)claims["iss"], claims["aud"]!.ToJsonString(), (long)claims["exp"]! - (long)claims["iat"]!),
            Is.EqualTo(("https://new.invalid", """["api"]""", 7200L)));

        using var former = new TokenSigner(_server.Certificates.LoadTokenKey(), TimeProvider.System);
        var own = new TokenClaims { Namespace = "default", Account = new("a", (string)account["metadata"]!["uid"]!) };
        Task<string> AskAsync(string one) => WhoAsync(_server.Anonymous, $"Authorization: Bearer {one}");
        Assert.That(await AskAsync(token), Does.Contain("default:a"));
        Assert.That(await AskAsync(former.Sign(own, ["api"], TimeSpan.FromHours(1))), Does.Contain("default:a"));
        Assert.That(
            await AskAsync(former.Sign(own, [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromHours(1))),
            Is.EqualTo("401"));
        (_, JsonNode document) = await _server.SendAsync(HttpMethod.Get, "/.well-known/openid-configuration");
        Assert.That(
            $"{document["issuer"]} {document["jwks_uri"]}", Is.EqualTo("https://new.invalid https://keys.invalid/all"));
    }

    private static string? VerbOf(JsonNode spec) => (string?)spec["resourceAttributes"]?["verb"];

    private static async Task<string> WhoAsync(HttpClient client, params string[] headers)
    {
        (int code, JsonNode body) =
            await client.SendAsync(HttpMethod.Post, "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", headers);
        return code == 201 ? body["status"]!["userInfo"]!.ToJsonString() : $"{code}";
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), text);
        return Path.Combine(_folder, name);
    }
}
