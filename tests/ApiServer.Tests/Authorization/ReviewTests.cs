using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Keelson.Objects;
using Keelson.Objects.AuthorizationV1;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: access reviews answer as the real request would be answered.</summary>
public sealed class ReviewTests
{
    private const string Authorization = "/apis/authorization.k8s.io/v1";
    private const string Authentication = "/apis/authentication.k8s.io/v1";
    private const string Nobody = "spec.user: Invalid value: \"\": at least one of user or group must be specified";
    private const string GetMaps = """ "resourceAttributes":{"verb":"get","resource":"configmaps","namespace":"a"}""";

    private string _tokens = null!;
    private TestApiServer _server = null!;
    private HttpClient _ann = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _tokens = Path.GetTempFileName();
        await File.WriteAllTextAsync(_tokens, "secret-of-bob,bob,42,\"developers,testers\"\n");
        _server = await TestApiServer.StartAsync(options => options with { TokenFile = _tokens });
        _ann = _server.CreateUser("ann");
        await _server.GrantAsync("role a/maps\n get core: configmaps\n to user:ann group:developers");
    }

    [OneTimeTearDown]
    public async Task StopServer()
    {
        _ann.Dispose();
        await _server.DisposeAsync();
        File.Delete(_tokens);
    }

    [TestCase(GetMaps, true)]
    [TestCase(""" "resourceAttributes":{"verb":"get","resource":"configmaps","namespace":"b"}""", false)]
    [TestCase(""" "resourceAttributes":{"verb":"get","resource":"configmaps"}""", false)]
    [TestCase(""" "nonResourceAttributes":{"verb":"get","path":"/version"}""", true)]
    [TestCase(""" "nonResourceAttributes":{"verb":"get","path":"/metrics"}""", false)]
    public async Task SelfSubjectAccessReview_SaysWhetherOneMay(string spec, bool isAllowed)
    {
        (int code, JsonNode response) = await _ann.SendAsync(
            HttpMethod.Post, $"{Authorization}/selfsubjectaccessreviews", $"{{\"spec\":{{{spec}}}}}");
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        Assert.That((bool?)response["status"]!["allowed"], Is.EqualTo(isAllowed));
    }

    [TestCase("", "[spec.resourceAttributes: Invalid value: null: exactly one of nonResourceAttributes or "
        + $"resourceAttributes must be specified, {Nobody}]")]
    [TestCase(GetMaps, Nobody)]
    public async Task SubjectAccessReview_ThatAsksNothing_IsInvalid(string spec, string error)
    {
        (int code, JsonNode response) = await _server.SendAsync(
            HttpMethod.Post, $"{Authorization}/subjectaccessreviews", $"{{\"spec\":{{{spec}}}}}");
        Assert.That(code, Is.EqualTo(422));
        Assert.That((string?)response["message"], Is.EqualTo(
            $".authorization.k8s.io \"\" is invalid: {error}"));
    }

    [TestCase(""" "user":"ann" """, true)]
    [TestCase(""" "user":"joe" """, false)]
    [TestCase(""" "groups":["developers"] """, true)]
    public async Task SubjectAccessReview_SaysWhetherSomebodyMay(string who, bool isAllowed)
    {
        string body = $"{{\"spec\":{{{who},{GetMaps}}}}}";
        (_, JsonNode everywhere) =
            await _server.SendAsync(HttpMethod.Post, $"{Authorization}/subjectaccessreviews", body);
        (_, JsonNode local) = await _server.SendAsync(
            HttpMethod.Post, $"{Authorization}/namespaces/a/localsubjectaccessreviews", body);
        Assert.That((bool?)everywhere["status"]!["allowed"], Is.EqualTo(isAllowed));
        Assert.That((bool?)local["status"]!["allowed"], Is.EqualTo(isAllowed));
    }

    [TestCase(""" "rawSelector":"spec.nodeName=pier" """, true, null)]
    [TestCase(""" "rawSelector":"spec.nodeName" """, false, "ignored")]
    [TestCase(""" "requirements":[{"key":"spec.nodeName","operator":"In","values":["pier"]}] """, true, null)]
    [TestCase(""" "requirements":[{"key":"spec.nodeName","operator":"NotIn","values":["pier"]}] """, false, null)]
    [TestCase(
        """ "requirements":[{"key":"spec.nodeName","operator":"In","values":["pier","quay"]}] """, false, "ignored")]
    [TestCase(
        """ "requirements":[{"key":"spec.nodeName","operator":"In","values":["pier"]},{"key":"a"}] """,
        true,
        "partially ignored")]
    public async Task SubjectAccessReview_OfANodesPods_ReadsTheSelector(string selector, bool isAllowed, string? error)
    {
        (_, JsonNode response) = await _server.SendAsync(HttpMethod.Post, $"{Authorization}/subjectaccessreviews", $$"""
            {"spec":{"user":"system:node:pier","groups":["system:nodes"],
            "resourceAttributes":{"verb":"list","resource":"pods","fieldSelector":{ {{selector}} } } } }
            """);
        Assert.That((bool?)response["status"]!["allowed"], Is.EqualTo(isAllowed));
        Assert.That(
            (string?)response["status"]!["evaluationError"],
            Is.EqualTo(error is null ? null : $"spec.resourceAttributes.fieldSelector {error} due to parse error"));
    }

    [Test]
    public async Task LocalSubjectAccessReview_AboutAnotherNamespace_IsRefused()
    {
        (int code, _) = await _server.SendAsync(
            HttpMethod.Post,
            $"{Authorization}/namespaces/b/localsubjectaccessreviews",
            $"{{\"spec\":{{\"user\":\"ann\",{GetMaps}}}}}");
        Assert.That(code, Is.EqualTo(422));
    }

    // Asking about other users needs its own permission.
    [Test]
    public async Task SubjectAccessReview_OfAnOrdinaryUser_IsForbidden()
    {
        (int code, _) = await _ann.SendAsync(HttpMethod.Post, $"{Authorization}/subjectaccessreviews", "{}");
        Assert.That(code, Is.EqualTo(403));
    }

    [Test]
    public async Task SelfSubjectRulesReview_ListsWhatOneMay()
    {
        (_, JsonNode response) = await _ann.SendAsync(
            HttpMethod.Post, $"{Authorization}/selfsubjectrulesreviews", """{"spec":{"namespace":"a"}}""");
        JsonNode status = response["status"]!;
        Assert.That(status["resourceRules"]!.ToJsonString(), Does.Contain(
            """{"verbs":["get"],"apiGroups":[""],"resources":["configmaps"]}"""));
        Assert.That(status["nonResourceRules"]!.ToJsonString(), Does.Contain("/livez"));
        Assert.That((bool?)status["incomplete"], Is.False);
    }

    [Test]
    public async Task SelfSubjectReview_SaysWhoOneIs_AndByWhichCertificate()
    {
        (_, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, $"{Authentication}/selfsubjectreviews", "{}");
        JsonNode user = response["status"]!["userInfo"]!;
        Assert.That((string?)user["username"], Is.EqualTo("ann"));
        Assert.That(
            (string?)user["extra"]!["authentication.kubernetes.io/credential-id"]![0],
            Does.Match("^X509SHA256=[0-9a-f]{64}$"));
    }

    [TestCase("a a", "a a system:authenticated")]
    [TestCase("system:unauthenticated", "system:unauthenticated")]
    public async Task SelfSubjectReview_HasTheGroupsOfTheCertificate(string given, string groups)
    {
        using HttpClient joe = _server.CreateUser("joe", ["system:masters", .. given.Split(' ')]);
        (_, JsonNode response) = await joe.SendAsync(HttpMethod.Post, $"{Authentication}/selfsubjectreviews", "{}");
        Assert.That(
            response["status"]!["userInfo"]!["groups"]!.AsArray().Select(group => (string?)group),
            Is.EquivalentTo($"system:masters {groups}".Split(' ')));
    }

    [TestCase("secret-of-bob", true)]
    [TestCase("guess", false)]
    public async Task TokenReview_SaysWhoseATokenIs(string token, bool isKnown)
    {
        (_, JsonNode response) = await _server.SendAsync(
            HttpMethod.Post, $"{Authentication}/tokenreviews", $$$"""{"spec":{"token":"{{{token}}}"}}""");
        JsonNode status = response["status"]!;
        Assert.That((bool?)status["authenticated"] ?? false, Is.EqualTo(isKnown));
        Assert.That((string?)status["user"]?["username"], isKnown ? Is.EqualTo("bob") : Is.Null);
        Assert.That((string?)status["error"], isKnown ? Is.Null : Is.EqualTo("invalid bearer token"));
    }

    [TestCase("secret-of-bob", 200)]
    [TestCase("secret-of-bo", 401)]
    public async Task Token_OfTheFile_IsItsUser(string token, int code)
    {
        (int found, JsonNode response) = await _server.Anonymous.SendAsync(
            HttpMethod.Get, "/api/v1/namespaces/a/configmaps/none", null, $"Authorization: Bearer {token}");
        // The user may read, so a missing object is reported as missing.
        Assert.That(found, Is.EqualTo(code == 200 ? 404 : code), response.ToJsonString());
    }

    // kubectl sends these reviews in protobuf.
    [Test]
    public async Task Review_InProtobuf_IsRead()
    {
        var message = new Base.Codec.ProtoBuffer();
        ObjectProtobuf.Write(message, new SelfSubjectAccessReview
        {
            Spec = new() { NonResourceAttributes = new() { Verb = "get", Path = "/version" } },
        });
        using var content = new ByteArrayContent(message.Written.ToArray());
        content.Headers.ContentType = new MediaTypeHeaderValue("application/vnd.kubernetes.protobuf");
        using HttpResponseMessage response =
            await _ann.PostAsync(new Uri($"{Authorization}/selfsubjectaccessreviews", UriKind.Relative), content);
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("\"allowed\":true"));
    }

    [Test]
    public async Task Review_CannotBeListed()
    {
        (int code, _) = await _server.SendAsync(HttpMethod.Get, $"{Authorization}/subjectaccessreviews");
        Assert.That(code, Is.EqualTo(405));
    }
}
