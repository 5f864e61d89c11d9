using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Audit;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: events say who did what with which result, and never what a secret holds.</summary>
internal sealed class AuditTrailTests
{
    private const string Space = "/api/v1/namespaces/default";

    private readonly ConcurrentQueue<JsonNode> _events = new();
    private readonly string _policy = Path.GetTempFileName();
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(_policy, """
            apiVersion: audit.k8s.io/v1
            kind: Policy
            omitManagedFields: true
            rules:
            - {level: Metadata, resources: [{resources: [services]}], omitStages: [RequestReceived]}
            - level: RequestResponse
            """);
        var audit = new AuditOptions(_policy) { Log = line => _events.Enqueue(JsonNode.Parse(line)!) };
        _server = await TestApiServer.StartAsync(options => options with { Audit = audit });
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        File.Delete(_policy);
    }

    [Test]
    public async Task Creation_HasBothBodies_WithoutManagedFields()
    {
        JsonNode[] events =
            await AskAsync("POST", $"{Space}/configmaps", """{"metadata":{"name":"c"},"data":{"a":"b"}}""");
        Assert.That(Texts(events, "stage"), Is.EqualTo(["RequestReceived", "ResponseComplete"]));
        Assert.That(
            Texts(events[1], "verb", "user.username", "objectRef.name", "responseStatus.code", "requestObject.data.a",
                "responseObject.data.a", "responseObject.metadata.managedFields"),
            Is.EqualTo(["create", "keelson-admin", "c", "201", "b", "b", null]));
        events = await AskAsync("GET", $"{Space}/configmaps", null, ("Accept", "application/vnd.kubernetes.protobuf"));
        Assert.That((string?)events[1]["responseObject"]!["items"]![0]!["data"]!["a"], Is.EqualTo("b"));
    }

    [Test]
    public async Task Refusals_NameTheUserAndWhomItActedAs()
    {
        JsonNode[] events = await AskAsync("GET", $"{Space}/services", null, ("Impersonate-User", "ann"));
        Assert.That(
            Texts(
                events.Single(),
                "user.username",
                "impersonatedUser.username",
                "authenticationMetadata.impersonationConstraint",
                "responseStatus.reason",
                "responseObject"),
            Is.EqualTo(["keelson-admin", "ann", "impersonate:user-info", "Forbidden", null]));
        Assert.That((string?)events[0]["annotations"]!["authorization.k8s.io/decision"], Is.EqualTo("forbid"));

        using var request = new HttpRequestMessage(HttpMethod.Get, "/version")
        {
            Headers = { { "Audit-Id", "wrong" }, { "Authorization", "Bearer treasure" } },
        };
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        JsonNode refused = (await WaitAsync("wrong", "ResponseStarted")).Single();
        Assert.That(Texts(refused, "user.username", "responseStatus.code"), Is.EqualTo([null, "401"]));
        Assert.That(refused.ToJsonString(), Does.Not.Contain("treasure"));
    }

    [TestCase("secrets", """{"metadata":{"name":"s"},"stringData":{"a":"treasure"}}""")]
    [TestCase("secrets", """{"metadata":{"name":"t","labels":{"a":"treasure!"}}}""")]
    [TestCase("serviceaccounts/default/token", """{"spec":{"audiences":["treasure"]}}""")]
    public async Task Secrets_StayOut_WhateverThePolicySays(string path, string body)
    {
        JsonNode[] events = await AskAsync("POST", $"{Space}/{path}", body);
        Assert.That(Texts(events, "level"), Is.All.EqualTo("Metadata"));
        Assert.That(events[1].ToJsonString(), Does.Not.Contain("treasure").And.Not.Contain("Object\""));
    }

    [Test]
    public async Task Watch_IsRecordedWhenItBegins()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Space}/pods?watch=1");
        request.Headers.Add("Audit-Id", "watch");
        using (await _server.Admin.SendAsync(request, HttpCompletionOption.ResponseHeadersRead))
        {
            Assert.That(await WaitAsync("watch", "ResponseStarted"), Has.Length.EqualTo(2));
        }

        Assert.That(await WaitAsync("watch", "ResponseComplete"), Has.Length.EqualTo(3));
    }

    [Test]
    public async Task PodSecurity_NotesWhatItsAuditLevelWouldRefuse()
    {
        await AskAsync(
            "POST",
            "/api/v1/namespaces",
            """{"metadata":{"name":"watched","labels":{"pod-security.kubernetes.io/audit":"baseline"}}}""");
        JsonNode[] events = await AskAsync(
            "POST",
            "/api/v1/namespaces/watched/podtemplates",
            """
            {"metadata":{"name":"p"},"template":{"spec":{"hostPID":true,"containers":[{"name":"c","image":"i"}]}}}
            """);
        Assert.That(
            (string?)events[1]["annotations"]!["pod-security.kubernetes.io/audit-violations"],
            Is.EqualTo("would violate PodSecurity \"baseline:latest\": host namespaces (hostPID=true)"));
    }

    private static string?[] Texts(JsonNode[] events, string field) => [.. events.Select(item => (string?)item[field])];

    private static string?[] Texts(JsonNode one, params string[] paths) =>
    [
        .. paths.Select(path => path.Split('.').Aggregate((JsonNode?)one, (node, name) => node?[name])?.ToString()),
    ];

    private async Task<JsonNode[]> AskAsync(string method, string path, string? body, params (string, string)[] headers)
    {
        string id = $"{Guid.NewGuid()}";
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        foreach ((string name, string value) in headers.Append(("Audit-Id", id)))
        {
            request.Headers.Add(name, value);
        }

        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        return await WaitAsync(id, "ResponseComplete");
    }

    /// <summary>The last event of a request is written after its response.</summary>
    private async Task<JsonNode[]> WaitAsync(string id, string stage)
    {
        JsonNode[] Find() => [.. _events.Where(item => (string?)item["auditID"] == id)];

        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!Texts(Find(), "stage").Contains(stage))
        {
            await Task.Delay(10, late.Token);
        }

        return Find();
    }
}
