using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>An API server and a server for webhooks. Each test begins without webhooks and policies.</summary>
public abstract class AdmissionFixture
{
    private protected const string Registration = "/apis/admissionregistration.k8s.io/v1";
    private protected const string Default = "/api/v1/namespaces/default";
    private protected const string Maps = $"{Default}/configmaps";
    private protected const string Mutating = "mutatingwebhookconfigurations";
    private protected const string Validating = "validatingwebhookconfigurations";
    private protected const string Unnamed = """{"metadata":{"generateName":"a-"}}""";
    private protected const string PodSpec = """ "spec":{"containers":[{"name":"c","image":"i"}]} """;

    private protected TestApiServer Api { get; private set; } = null!;

    private protected TestWebhook Hook { get; private set; } = null!;

    /// <summary>What the webhooks were asked, in order.</summary>
    private protected JsonNode[] Requests => [.. Hook.Calls.Select(static call => call.Review["request"]!)];

    [OneTimeSetUp]
    public async Task StartServersAsync()
    {
        Hook = await TestWebhook.StartAsync();
        Api = await TestApiServer.StartAsync(
            options => Configure(options) with { ProxyConnect = Hook.ConnectAsync, ChecksPolicyTypes = true });
        await TestWebhook.AddServiceAsync(Api, "hook", 8443);
    }

    [TearDown]
    public async Task ForgetAsync()
    {
        foreach (string kind in (string[])
        [
            Mutating, Validating, "validatingadmissionpolicybindings", "validatingadmissionpolicies",
            "mutatingadmissionpolicybindings", "mutatingadmissionpolicies",
        ])
        {
            Assert.That((await SendAsync("DELETE", $"{Registration}/{kind}")).Code, Is.EqualTo(200));
        }

        Hook.Calls.Clear();
    }

    [OneTimeTearDown]
    public async Task StopServersAsync()
    {
        await Api.DisposeAsync();
        await Hook.DisposeAsync();
    }

    /// <summary>A list with one rule.</summary>
    private protected static string Rule(string resource, string operation = "*", string version = "*") => $$"""
        [{"apiGroups":["*"],"apiVersions":["{{version}}"],"resources":["{{resource}}"],"operations":["{{operation}}"]}]
        """;

    /// <summary>Answers a review with these fields.</summary>
    private protected static Task HandleAsync(JsonNode review, HttpContext call, string fields) =>
        call.Response.WriteAsync($$"""
            {"apiVersion":"{{review["apiVersion"]}}","kind":"AdmissionReview",
             "response":{"uid":"{{review["request"]!["uid"]}}",{{fields}} } }
            """);

    /// <summary>The fields of a response with a patch.</summary>
    private protected static string Patch(string operations) => $$"""
        "allowed":true,"patchType":"JSONPatch","patch":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(operations))}}"
        """;

    private protected static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(25));
        while (!await isSo())
        {
            await Task.Delay(10, timeout.Token);
        }
    }

    private protected virtual ApiServerOptions Configure(ApiServerOptions options) => options;

    /// <summary>Registers a webhook that always gives the same response.</summary>
    private protected Task AddAsync(
        string kind, string name, string rules, string response = "\"allowed\":true", string more = "{}")
    {
        Hook.Serve($"/{name}", (review, call) => HandleAsync(review, call, response));
        return RegisterAsync(kind, name, rules, more);
    }

    /// <summary>Registers the webhook NAME.example.com at the path /NAME; the fields in more replace its own.</summary>
    private protected async Task RegisterAsync(string kind, string name, string rules, string more = "{}")
    {
        JsonNode hook = JsonNode.Parse($$"""
            {"name":"{{name}}.example.com","rules":{{rules}},"sideEffects":"None","admissionReviewVersions":["v1"],
             "clientConfig":{"caBundle":"{{Convert.ToBase64String(Hook.Bundle)}}",
              "service":{"namespace":"default","name":"hook","path":"/{{name}}"} } }
            """)!;
        foreach ((string field, JsonNode? value) in JsonNode.Parse(more)!.AsObject())
        {
            hook[field] = value?.DeepClone();
        }

        await CreateAsync($"{Registration}/{kind}", $$"""{"metadata":{"name":"{{name}}"},"webhooks":[{{hook}}]}""");
    }

    private protected async Task<JsonNode> CreateAsync(string path, string body)
    {
        Reply reply = await SendAsync("POST", path, body);
        Assert.That(reply.Code, Is.EqualTo(201), reply.Message);
        return reply.Body;
    }

    /// <summary>A patch is a merge patch. Users may do everything, except a node and a guest.</summary>
    private protected async Task<Reply> SendAsync(string method, string path, string? body = null, string? user = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Version = new(2, 0) };
        string type = method == "PATCH" ? "application/merge-patch+json" : "application/json";
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
        if (user is not null)
        {
            request.Headers.Add("Impersonate-User", user);
            request.Headers.Add(
                "Impersonate-Group",
                user switch { "system:node:n" => "system:nodes", "guest" => "guests", _ => "system:masters" });
        }

        using HttpResponseMessage response = await Api.Admin.SendAsync(request);
        return new Reply(
            (int)response.StatusCode,
            await TestApiServer.ReadAsync(response),
            [.. response.Headers.Warning.Select(static candidate => candidate.Text)]);
    }

    private protected async Task<string> ReadMetricsAsync() => await Api.Admin.GetStringAsync("/metrics");

    private protected sealed record Reply(int Code, JsonNode Body, string[] Warnings)
    {
        public string Message => Code < 400 ? "" : (string?)Body["message"] ?? "";
    }
}
