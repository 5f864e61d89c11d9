using System.IO.Pipelines;
using System.Net;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: a client that occupies the server waits itself, and everybody else is served.</summary>
[Category("Long")]
public sealed class FlowControlTests
{
    private const string Flows = "/apis/flowcontrol.apiserver.k8s.io/v1";
    private const string Dump = "/debug/api_priority_and_fairness/dump_";
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    private const string SchemaOfAnn = """
        {"metadata":{"name":"ann"},"spec":{"priorityLevelConfiguration":{"name":"small"},"rules":[{
        "subjects":[{"kind":"User","user":{"name":"ann"}}],
        "resourceRules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"],"namespaces":["*"]}]}]}}
        """;

    private const string OneSeatOneWaiting = """
        {"metadata":{"name":"small"},"spec":{"type":"Limited","limited":{"nominalConcurrencyShares":0,
        "borrowingLimitPercent":0,
        "limitResponse":{"type":"Queue","queuing":{"queues":1,"handSize":1,"queueLengthLimit":1}}}}}
        """;

    private const string Roles = "clusterrole maps\nread,write core: configmaps\nto user:ann user:bob";

    [Test]
    public async Task User_WhoseLevelIsFull_Waits_ThenIsRefused_WhileOthersAreServed()
    {
        await using TestApiServer server =
            await StartAsync(static options => options with { Time = new ShortQuarter() });
        using HttpClient ann = server.CreateUser("ann"), bob = server.CreateUser("bob");
        var body = new Pipe();
        using var slow = new StreamContent(body.Reader.AsStream());
        slow.Headers.ContentType = new("application/json");
        Task<HttpResponseMessage> seated = ann.PostAsync(new Uri(Maps, UriKind.Relative), slow);
        // More than the client would keep back.
        await body.Writer.WriteAsync(new byte[64 << 10].Select(static _ => (byte)' ').ToArray());
        await AwaitMetricAsync(server, "current_executing_requests", 1);

        Assert.That(await GetAsync(ann, $"{Maps}?timeout=52s"), Is.EqualTo("429 1"), "after a quarter of its time");
        Task<string> waiting = GetAsync(ann, Maps);
        await AwaitMetricAsync(server, "current_inqueue_requests", 1);
        Assert.That(await GetAsync(ann, Maps), Is.EqualTo("429 1"));
        Assert.That((await GetAsync(bob, Maps), await GetAsync(ann, "/livez")), Is.EqualTo(("200 ", "200 ")));
        Assert.That(await DumpAsync(server, "priority_levels"), Does.Contain("\nsmall,1,false,false,1,1,1,2,1,0\n"));
        Assert.That(
            await DumpAsync(server, "requests?includeRequestDetails=1"),
            Does.Match($"\nsmall,ann,0,0,,.*,ann,list,{Maps},default,,v1,configmaps,\n")
                .And.Contain("\nexempt,exempt,-1,-1,"));

        await body.Writer.WriteAsync("""{"metadata":{"name":"late"}}"""u8.ToArray());
        await body.Writer.CompleteAsync();
        using HttpResponseMessage created = await seated;
        Assert.That((created.StatusCode, await waiting), Is.EqualTo((HttpStatusCode.Created, "200 ")));
        await AwaitMetricAsync(server, "rejected_requests_total", 1, ",reason=\"time-out\"");
        await AwaitMetricAsync(server, "rejected_requests_total", 1, ",reason=\"queue-full\"");
        await AwaitMetricAsync(server, "current_executing_requests", 0);
    }

    [Test]
    public async Task Dumps_NeedPermission_AndAreAlignedAsUpstream()
    {
        await using TestApiServer server = await StartAsync();
        using HttpClient bob = server.CreateUser("bob");
        Assert.That(await GetAsync(bob, $"{Dump}requests"), Is.EqualTo("403 "));
        await AwaitAsync(server, $"{Dump}queues", "PriorityLevelName, Index,  PendingRequests, ExecutingRequests, ");
        await AwaitAsync(server, $"{Dump}priority_levels", "\ncatch-all,         0,            true,   false,       0");
    }

    [Test]
    public async Task Watch_KeepsNoSeat_AndNamesWhatDecided()
    {
        await using TestApiServer server = await StartAsync();
        using HttpClient ann = server.CreateUser("ann");
        using HttpResponseMessage watch = await ann.GetAsync(
            new Uri($"{Maps}?watch=1", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
        (int code, _) = await ann.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"a"}}""");
        Assert.That(code, Is.EqualTo(201));
        using var events = new StreamReader(await watch.Content.ReadAsStreamAsync());
        Assert.That(await events.ReadLineAsync(), Does.Contain("ADDED"));
        JsonNode schema = (await server.SendAsync(HttpMethod.Get, $"{Flows}/flowschemas/ann")).Body;
        Assert.That(
            watch.Headers.GetValues("X-Kubernetes-PF-FlowSchema-UID").Single(),
            Is.EqualTo($"{schema["metadata"]!["uid"]}"));
    }

    [Test]
    public async Task Schema_WhoseLevelIsDeleted_SaysSo_AndIsPassedOver()
    {
        await using TestApiServer server = await StartAsync();
        using HttpClient ann = server.CreateUser("ann");
        await server.SendAsync(HttpMethod.Delete, $"{Flows}/prioritylevelconfigurations/small");
        await AwaitAsync(server, $"{Flows}/flowschemas/ann", "named \\\"small\\\" but there is no such object");
        await GetAsync(ann, Maps);
        await AwaitAsync(
            server,
            "/metrics",
            "dispatched_requests_total{flow_schema=\"global-default\",priority_level=\"global-default\"} 1");
    }

    [Test]
    public async Task MandatoryObjects_CannotBeChanged_AndCountWhenAllAreDeleted()
    {
        await using TestApiServer server = await StartAsync();
        JsonNode schema = (await server.SendAsync(HttpMethod.Get, $"{Flows}/flowschemas/catch-all")).Body;
        Assert.That($"{schema["status"]!["conditions"]![0]!["reason"]}", Is.EqualTo("Found"));
        schema["spec"]!["matchingPrecedence"] = 5;
        (_, JsonNode refusal) =
            await server.SendAsync(HttpMethod.Put, $"{Flows}/flowschemas/catch-all", schema.ToJsonString());
        Assert.That($"{refusal["message"]}", Does.EndWith("spec of 'catch-all' must equal the fixed value"));

        await server.SendAsync(HttpMethod.Delete, $"{Flows}/flowschemas");
        await server.SendAsync(HttpMethod.Delete, $"{Flows}/prioritylevelconfigurations");
        using HttpClient ann = server.CreateUser("ann");
        Assert.That(await GetAsync(ann, Maps), Is.EqualTo("200 "));
        await AwaitAsync(
            server, "/metrics", "dispatched_requests_total{flow_schema=\"catch-all\",priority_level=\"catch-all\"} 1");
    }

    [Test]
    public async Task SingleObject_IsServed_WhenOthersHaveUsedUpTheMemoryForAnswers()
    {
        var memory = new Rpc.Server.AdmissionGate(1 << 20, 10);
        await using TestApiServer server = await StartAsync(options => options with { UnsentAnswers = memory });
        using HttpClient bob = server.CreateUser("bob");
        await bob.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"a"}}""");
        memory.Take(1 << 20);
        Assert.That((await GetAsync(bob, $"{Maps}/a"), await GetAsync(bob, Maps)), Is.EqualTo(("200 ", "429 1")));
    }

    private static async Task<TestApiServer> StartAsync(Func<ApiServerOptions, ApiServerOptions>? change = null)
    {
        TestApiServer server = await TestApiServer.StartAsync(change);
        await server.GrantAsync(Roles);
        await server.SendAsync(HttpMethod.Post, $"{Flows}/prioritylevelconfigurations", OneSeatOneWaiting);
        await server.SendAsync(HttpMethod.Post, $"{Flows}/flowschemas", SchemaOfAnn);
        return server;
    }

    /// <summary>The code, and when to try again.</summary>
    private static async Task<string> GetAsync(HttpClient client, string path)
    {
        using HttpResponseMessage response = await client.GetAsync(new Uri(path, UriKind.Relative));
        return $"{(int)response.StatusCode} {response.Headers.RetryAfter}";
    }

    private static async Task<string> DumpAsync(TestApiServer server, string page) =>
        (await server.Admin.GetStringAsync(new Uri(Dump + page, UriKind.Relative)))
            .Replace(" ", "", StringComparison.Ordinal);

    private static Task AwaitMetricAsync(TestApiServer server, string name, int value, string more = "") =>
        AwaitAsync(server, "/metrics", $"{name}{{flow_schema=\"ann\",priority_level=\"small\"{more}}} {value}\n");

    private static async Task AwaitAsync(TestApiServer server, string path, string expected)
    {
        long began = TimeProvider.System.GetTimestamp();
        string found;
        do
        {
            found = await server.Admin.GetStringAsync(new Uri(path, UriKind.Relative));
        }
        while (!found.Contains(expected, StringComparison.Ordinal)
            && TimeProvider.System.GetElapsedTime(began) < TimeSpan.FromSeconds(30));
        Assert.That(found, Does.Contain(expected));
    }

    /// <summary>A quarter of 52 seconds passes at once, and the refusal has the rest of them to be sent.</summary>
    private sealed class ShortQuarter : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(
                callback, state, dueTime == TimeSpan.FromSeconds(13) ? TimeSpan.FromMilliseconds(1) : dueTime, period);
    }
}
