using System.Net.Http.Headers;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tokens;
using Keelson.Etcd;
using Keelson.Objects.AuthenticationV1;
using Keelson.Rpc;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: a service account's token lets its holder in as long as it should, and nobody else.</summary>
[Category("Long")]
internal sealed class ServiceAccountTokenTests
{
    private const string Accounts = "/api/v1/namespaces/default/serviceaccounts";
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string WhoAmI = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    private const string Reviews = "/apis/authentication.k8s.io/v1/tokenreviews";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Token_IdentifiesItsAccount()
    {
        string token = await CreateTokenAsync("pilot");
        (int code, JsonNode response) = await AskAsync(token);
        JsonNode user = response["status"]!["userInfo"]!;
        Assert.Multiple(() =>
        {
            Assert.That(code, Is.EqualTo(201));
            Assert.That((string?)user["username"], Is.EqualTo("system:serviceaccount:default:pilot"));
            Assert.That(user["groups"]!.AsArray().Select(group => (string?)group), Is.EqualTo(new[]
            {
                "system:serviceaccounts", "system:serviceaccounts:default", "system:authenticated",
            }));
        });
    }

    [Test]
    public async Task Token_OfADeletedAccount_IsRefused()
    {
        string token = await CreateTokenAsync("leaver");
        await _server.SendAsync(HttpMethod.Delete, $"{Accounts}/leaver");
        await _server.SendAsync(HttpMethod.Post, Accounts, """{"metadata":{"name":"leaver"}}""");
        Assert.That((await AskAsync(token)).Code, Is.EqualTo(401));
    }

    [Test]
    public async Task Token_BoundToAPod_NamesIt_AndEndsWithIt()
    {
        await _server.SendAsync(HttpMethod.Post, Accounts, """{"metadata":{"name":"crew"}}""");
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/pods", """
            {"metadata":{"name":"sloop"},"spec":{"serviceAccountName":"crew","containers":[{"name":"a","image":"a"}]}}
            """);
        const string Bound = """{"spec":{"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"sloop"}}}""";
        string used = await CreateTokenAsync("crew", Bound);
        string unused = await CreateTokenAsync("crew", Bound);
        (_, JsonNode response) = await AskAsync(used);
        await _server.SendAsync(HttpMethod.Delete, "/api/v1/namespaces/default/pods/sloop?gracePeriodSeconds=0");
        (int code, _) = await AskAsync(unused);
        JsonNode extra = response["status"]!["userInfo"]!["extra"]!;
        Assert.That((string?)extra["authentication.kubernetes.io/pod-name"]![0], Is.EqualTo("sloop"));
        Assert.That(code, Is.EqualTo(401));
    }

    [TestCase("pods", 30)]
    [TestCase("serviceaccounts", 0)]
    public async Task Token_OfWhatIsDeletedButStays_EndsAMinuteAfterItsTime(string plural, int graceSeconds)
    {
        string name = $"stuck-{plural}";
        string metadata = $$""" "metadata":{"name":"{{name}}","finalizers":["example.com/keeper"]} """;
        await _server.SendAsync(HttpMethod.Post, Accounts, $"{{{metadata}}}");
        await _server.SendAsync(HttpMethod.Post, Pods, $$"""
            { {{metadata}},"spec":{"nodeName":"lost","serviceAccountName":"{{name}}",
            "containers":[{"name":"a","image":"a"}]} }
            """);
        var time = TestObjects.Clock();
        time.Advance(DateTimeOffset.UtcNow - time.GetUtcNow());
        using var signer = new TokenSigner(RSA.Create(TestIssuer.Rsa.ExportParameters(true)), time);
        var storage = new ObjectStorage(_server.Store, TimeProvider.System);
        var request = new TokenRequest { Spec = { BoundObjectRef = new() { Kind = "Pod", ApiVersion = "v1" } } };
        request.Spec.BoundObjectRef.Name = name;
        await new TokenIssuer(storage, signer, time)
            .IssueAsync(request, "default", name, static () => default, CancellationToken.None);
        (_, JsonNode marked) = await _server.SendAsync(
            HttpMethod.Delete, $"/api/v1/namespaces/default/{plural}/{name}?gracePeriodSeconds={graceSeconds}");
        var end = (DateTimeOffset)marked["metadata"]!["deletionTimestamp"]!;
        var authenticator = new ServiceAccountAuthenticator(storage, signer, time);
        foreach ((int seconds, bool isValid) in new[] { (50, true), (61, false) })
        {
            time.Advance(end.AddSeconds(seconds) - time.GetUtcNow());
            TokenResult? result =
                await authenticator.FindAsync(
                    request.Status.Token, [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
            Assert.That(result!.User is not null, Is.EqualTo(isValid), $"after {seconds} s");
        }
    }

    [TestCase(59, null)]
    [TestCase(67, "subject: system:serviceaccount:default:stale67, seconds after warning threshold: 7")]
    public async Task Token_ThatWasNotReloadedInTime_IsMarkedForTheAuditLog(int seconds, string? annotation)
    {
        var time = TestObjects.Clock();
        using var signer = new TokenSigner(RSA.Create(TestIssuer.Rsa.ExportParameters(true)), time);
        TokenClaims claims =
            await ClaimsAsync($"stale{seconds}") with { WarnAfter = time.GetUtcNow().ToUnixTimeSeconds() + 60 };
        string token = signer.Sign(claims, [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromMinutes(10));
        time.Advance(TimeSpan.FromSeconds(seconds));
        TokenResult? result = await new ServiceAccountAuthenticator(new(_server.Store, time), signer, time)
            .FindAsync(token, [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        Assert.That((result!.Error, result.Notes?.Annotations.Single().Value), Is.EqualTo(("", annotation)));
    }

    [TestCase(-61, "service account token is not valid yet")]
    [TestCase(-59, "")]
    [TestCase(659, "")]
    [TestCase(661, "service account token has expired")]
    public async Task Token_ByAnotherClock_HasAMinuteOfLeeway(int seconds, string error)
    {
        var time = TestObjects.Clock();
        using var signer = new TokenSigner(RSA.Create(TestIssuer.Rsa.ExportParameters(true)), time);
        TokenClaims claims = await ClaimsAsync($"clock{seconds}");
        string token = signer.Sign(claims, [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromMinutes(10));
        time.AdjustTime(time.GetUtcNow().AddSeconds(seconds));
        TokenResult? result = await new ServiceAccountAuthenticator(new(_server.Store, time), signer, time)
            .FindAsync(token, [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        Assert.That((result!.User is null, result.Error), Is.EqualTo((error.Length > 0, error)));
    }

    [TestCase("secrets", "service account token has been invalidated",
        "secret UID ({0}) does not match service account secret ref claim ({1})")]
    [TestCase("serviceaccounts", "serviceaccounts \"of-serviceaccounts\" not found",
        "service account UID ({0}) does not match claim ({1})")]
    public async Task Review_SaysWhyATokenHasEnded(string plural, string whenGone, string whenReplaced)
    {
        (string path, string name) = ($"/api/v1/namespaces/default/{plural}", $"of-{plural}");
        async Task<string?> CreateAsync() => (string?)(await _server.SendAsync(
            HttpMethod.Post, path, $$"""{"metadata":{"name":"{{name}}"} }""")).Body["metadata"]!["uid"];

        string? first = await CreateAsync();
        string token = await CreateTokenAsync(
            name, plural != "secrets" ? "{}" : """{"spec":{"boundObjectRef":{"kind":"Secret","name":"of-secrets"}}}""");
        await _server.SendAsync(HttpMethod.Delete, $"{path}/{name}");
        Assert.That(await ReviewErrorAsync(token), Is.EqualTo($"[invalid bearer token, {whenGone}]"));
        string replaced = string.Format(null, whenReplaced, await CreateAsync(), first);
        Assert.That(await ReviewErrorAsync(token), Is.EqualTo($"[invalid bearer token, {replaced}]"));
    }

    [Test]
    public async Task Request_WithTheUidOfAnotherAccount_IsRefused()
    {
        (_, JsonNode account) = await _server.SendAsync(HttpMethod.Post, Accounts, """{"metadata":{"name":"heir"}}""");
        await CreateTokenAsync("heir", $$"""{"metadata":{"uid":"{{account["metadata"]!["uid"]}}"} }""");
        (int code, JsonNode status) =
            await _server.SendAsync(HttpMethod.Post, $"{Accounts}/heir/token", """{"metadata":{"uid":"former"}}""");
        Assert.That(
            $"{code} {status["message"]}",
            Does.StartWith("409 Operation cannot be fulfilled on TokenRequest.authentication.k8s.io \"heir\": "));
    }

    [Test]
    public async Task Token_BoundToANode_NamesIt()
    {
        (_, JsonNode node) =
            await _server.SendAsync(HttpMethod.Post, "/api/v1/nodes", """{"metadata":{"name":"pier"}}""");
        (_, JsonNode response) = await AskAsync(
            await CreateTokenAsync("agent", """{"spec":{"boundObjectRef":{"kind":"Node","name":"pier"}}}"""));
        JsonNode extra = response["status"]!["userInfo"]!["extra"]!;
        Assert.That((string?)extra["authentication.kubernetes.io/node-name"]?[0], Is.EqualTo("pier"));
        Assert.That(
            (string?)extra["authentication.kubernetes.io/node-uid"]?[0], Is.EqualTo((string?)node["metadata"]!["uid"]));
    }

    [TestCase("v1")]
    [TestCase("")]
    public async Task Token_BoundToASecret_LastsAsLongAsWasAsked(string version)
    {
        await _server.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/secrets", """{"metadata":{"name":"s"}}""");
        string token = await CreateTokenAsync("brief", $$"""
            {"spec":{"expirationSeconds":3607,"boundObjectRef":{"kind":"Secret","apiVersion":"{{version}}","name":"s"}
            } }
            """);
        JsonNode claims = JsonNode.Parse(Decode(token.Split('.')[1]))!;
        Assert.That((long)claims["exp"]! - (long)claims["iat"]!, Is.EqualTo(3607));
    }

    [Test]
    public async Task Token_ForOthers_IsNotForThisServer()
    {
        string token = await CreateTokenAsync("envoy", """{"spec":{"audiences":["vault"]}}""");
        (_, JsonNode review) = await _server.SendAsync(HttpMethod.Post, Reviews, $$"""
            {"spec":{"token":"{{token}}","audiences":["vault","other"]} }
            """);
        Assert.That((await AskAsync(token)).Code, Is.EqualTo(401));
        Assert.That((bool?)review["status"]!["authenticated"], Is.True);
        Assert.That((string?)review["status"]!["audiences"]![0], Is.EqualTo("vault"));
    }

    [Test]
    public async Task Token_ThatTheStoreWasTooBusyToCheck_IsCheckedAgain()
    {
        using var signer = new TokenSigner(RSA.Create(2048), TimeProvider.System);
        string token =
            signer.Sign(await ClaimsAsync("patient"), [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromMinutes(1));
        var storage = new ObjectStorage(BusyStore.Over(_server.Store), TimeProvider.System);
        var authenticator = new ServiceAccountAuthenticator(storage, signer, TimeProvider.System);
        TokenResult? first =
            await authenticator.FindAsync(token, [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        TokenResult? second =
            await authenticator.FindAsync(token, [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        Assert.That(first!.User, Is.Null);
        Assert.That(second!.User?.Name, Is.EqualTo("system:serviceaccount:default:patient"));
    }

    /// <summary>Another account in the claims, no signature, another algorithm.</summary>
    [Test]
    public async Task ForgedToken_IsRefused()
    {
        string[] parts = (await CreateTokenAsync("honest")).Split('.');
        string claims = Encoding.UTF8.GetString(Decode(parts[1])).Replace("honest", "admin!");
        string unsigned = Encode("""{"alg":"none","typ":"JWT"}""");
        string symmetric = Encode("""{"alg":"HS256","typ":"JWT"}""");
        string[] forged =
        [
            $"{parts[0]}.{Encode(claims)}.{parts[2]}",
            $"{unsigned}.{parts[1]}.",
            $"{symmetric}.{parts[1]}.{parts[2]}",
        ];
        foreach (string token in forged)
        {
            Assert.That((await AskAsync(token)).Code, Is.EqualTo(401), token);
        }
    }

    /// <summary>Others can verify a token with what the server publishes.</summary>
    [Test]
    public async Task PublishedKey_IsThatOfTheTokens()
    {
        string token = await CreateTokenAsync("verified");
        string keyId = (string)JsonNode.Parse(Decode(token.Split('.')[0]))!["kid"]!;
        (_, JsonNode issuer) = await _server.SendAsync(HttpMethod.Get, "/.well-known/openid-configuration");
        (_, JsonNode keys) = await _server.SendAsync(HttpMethod.Get, new Uri((string)issuer["jwks_uri"]!).AbsolutePath);
        Assert.That((string?)keys["keys"]![0]!["kid"], Is.EqualTo(keyId));
    }

    private static byte[] Decode(string part) => System.Buffers.Text.Base64Url.DecodeFromChars(part);

    private static string Encode(string text) =>
        System.Buffers.Text.Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));

    private async Task<string> CreateTokenAsync(string account, string body = "{}")
    {
        await _server.SendAsync(HttpMethod.Post, Accounts, $$"""{"metadata":{"name":"{{account}}"} }""");
        (int code, JsonNode response) = await _server.SendAsync(HttpMethod.Post, $"{Accounts}/{account}/token", body);
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        return (string)response["status"]!["token"]!;
    }

    private async Task<TokenClaims> ClaimsAsync(string account)
    {
        (_, JsonNode made) =
            await _server.SendAsync(HttpMethod.Post, Accounts, $$"""{"metadata":{"name":"{{account}}"} }""");
        return new TokenClaims { Namespace = "default", Account = new(account, (string)made["metadata"]!["uid"]!) };
    }

    private async Task<string?> ReviewErrorAsync(string token) => (string?)(await _server.SendAsync(
        HttpMethod.Post, Reviews, $$"""{"spec":{"token":"{{token}}"} }""")).Body["status"]!["error"];

    private async Task<(int Code, JsonNode Body)> AskAsync(string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, WhoAmI)
        {
            Content = new StringContent("{}", Encoding.UTF8, "application/json"),
        };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        return ((int)response.StatusCode, await TestApiServer.ReadAsync(response));
    }

    /// <summary>A store that refuses the first call.</summary>
    public class BusyStore : DispatchProxy
    {
        private IKeyValueStore _store = null!;
        private bool _wasAsked;

        public static IKeyValueStore Over(IKeyValueStore store)
        {
            IKeyValueStore proxy = Create<IKeyValueStore, BusyStore>();
            ((BusyStore)proxy)._store = store;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            bool isFirst = !_wasAsked;
            _wasAsked = true;
            return isFirst
                ? new ValueTask<RpcResult<RangeReply>>(EtcdErrors.TooManyRequests)
                : targetMethod!.Invoke(_store, args);
        }
    }
}
