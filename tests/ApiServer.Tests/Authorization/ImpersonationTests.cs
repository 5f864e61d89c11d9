using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: impersonation requires permission for every attribute that is impersonated.</summary>
public sealed class ImpersonationTests
{
    private const string WhoAmI = "/apis/authentication.k8s.io/v1/selfsubjectreviews";

    private TestApiServer _server = null!;
    private HttpClient _ann = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        _ann = _server.CreateUser("ann");
        await _server.GrantAsync("""
            clusterrole acts
             impersonate core: users named bob
             impersonate core: groups named developers
             impersonate authentication.k8s.io: uids named 7
             impersonate authentication.k8s.io: userextras/scopes named read
             to user:ann
            role a/acts
             impersonate core: serviceaccounts
             to user:ann
            """);
    }

    [OneTimeTearDown]
    public async Task StopServer()
    {
        _ann.Dispose();
        await _server.DisposeAsync();
    }

    [TestCase("Impersonate-User: bob", "bob", "system:authenticated")]
    [TestCase("Impersonate-User: bob|Impersonate-Group: developers", "bob", "developers system:authenticated")]
    [TestCase("Impersonate-User: system:serviceaccount:a:s", "system:serviceaccount:a:s",
        "system:serviceaccounts system:serviceaccounts:a system:authenticated")]
    public async Task User_WhoMayActAsAnother_IsTheOther(string headers, string name, string groups)
    {
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, WhoAmI, "{}", headers.Split('|'));
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        JsonNode user = response["status"]!["userInfo"]!;
        Assert.That((string?)user["username"], Is.EqualTo(name));
        Assert.That(user["groups"]!.AsArray().Select(group => (string?)group), Is.EqualTo(groups.Split(' ')));
    }

    [Test]
    public async Task User_WhoMayActAsAnother_BringsUidAndExtra()
    {
        (_, JsonNode response) = await _ann.SendAsync(
            HttpMethod.Post, WhoAmI, "{}", "Impersonate-User: bob", "Impersonate-Uid: 7",
                "Impersonate-Extra-Scopes: read");
        Assert.That(
            response["status"]!["userInfo"]!.ToJsonString(), Does.Contain("\"uid\":\"7\"").And.Contain(
                "\"scopes\":[\"read\"]"));
    }

    [TestCase("Impersonate-User: joe", "users \"joe\"", "users", "", "at the cluster scope")]
    [TestCase("Impersonate-User: bob|Impersonate-Group: system:masters",
        "groups \"system:masters\"", "groups", "", "at the cluster scope")]
    [TestCase("Impersonate-User: bob|Impersonate-Uid: 8",
        "uids.authentication.k8s.io \"8\"", "uids", "authentication.k8s.io", "at the cluster scope")]
    [TestCase("Impersonate-User: bob|Impersonate-Extra-Scopes: write",
        "userextras.authentication.k8s.io \"write\"", "userextras/scopes", "authentication.k8s.io",
        "at the cluster scope")]
    [TestCase("Impersonate-User: system:serviceaccount:b:s",
        "serviceaccounts \"s\"", "serviceaccounts", "", "in the namespace \"b\"")]
    public async Task User_WhoMayNot_IsRefused(string headers, string what, string resource, string group, string where)
    {
        (int code, JsonNode response) = await _ann.SendAsync(HttpMethod.Post, WhoAmI, "{}", headers.Split('|'));
        Assert.That(code, Is.EqualTo(403));
        Assert.That((string?)response["message"], Is.EqualTo(
            $"{what} is forbidden: User \"ann\" cannot impersonate resource \"{resource}\" in "
            + $"API group \"{group}\" {where}"));
    }

    [TestCase("Impersonate-Group: system:masters")]
    [TestCase("Impersonate-Uid: 7")]
    [TestCase("Impersonate-Extra-Scopes: read")]
    public async Task Headers_WithoutAUser_AreRefused(string header)
    {
        (int code, _) = await _ann.SendAsync(HttpMethod.Post, WhoAmI, "{}", header);
        Assert.That(code, Is.EqualTo(400));
    }

    // An administrator who impersonates a user has only that user's permissions.
    [Test]
    public async Task Administrator_AsSomebodyElse_HasHisRights()
    {
        (int code, JsonNode response) = await _server.Admin.SendAsync(
            HttpMethod.Get, "/api/v1/namespaces/a/configmaps", null, "Impersonate-User: joe");
        Assert.That(code, Is.EqualTo(403));
        Assert.That((string?)response["message"], Does.Contain("User \"joe\" cannot list resource \"configmaps\""));
    }

    [Test]
    public async Task Anonymous_IsUnauthenticated_WhateverItsOtherGroups()
    {
        (_, JsonNode response) = await _server.Admin.SendAsync(
            HttpMethod.Post, WhoAmI, "{}",
            "Impersonate-User: system:anonymous", "Impersonate-Group: system:authenticated");
        Assert.That(response["status"]!["userInfo"]!.ToJsonString(), Does.Contain("system:unauthenticated"));
    }

    [Test]
    public async Task Anonymous_ActsAsNobody()
    {
        (int code, _) = await _server.Anonymous.SendAsync(HttpMethod.Get, "/version", null, "Impersonate-User: ann");
        Assert.That(code, Is.EqualTo(403));
    }
}
