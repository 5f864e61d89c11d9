using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: subresources of pods work, or fail, as in Kubernetes: binding, eviction, debugging, logs and exec (kubernetes,
/// pkg/registry/core/pod).
/// </summary>
public sealed class PodPartTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string Pods = $"{Core}/pods";
    private const string Budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase($"{Pods}/bound-new/binding", "bound-new")]
    [TestCase($"{Core}/bindings", "bound-old")]
    public async Task Bind_PutsAPodOnANodeOnce(string path, string name)
    {
        await CreateAsync(name);
        string binding =
            $$$"""{"metadata":{"name":"{{{name}}}","annotations":{"a":"b"}},"target":{"kind":"Node","name":"n"}}""";
        JsonNode status = await ExpectAsync(201, HttpMethod.Post, path, binding);
        Assert.That((string?)status["status"], Is.EqualTo("Success"));
        JsonNode pod = await ExpectAsync(200, HttpMethod.Get, $"{Pods}/{name}");
        Assert.Multiple(() =>
        {
            Assert.That((string?)pod["spec"]!["nodeName"], Is.EqualTo("n"));
            Assert.That((string?)pod["metadata"]!["annotations"]!["a"], Is.EqualTo("b"));
            Assert.That((int?)pod["metadata"]!["generation"], Is.EqualTo(1));
            Assert.That((string?)pod["status"]!["conditions"]![0]!["type"], Is.EqualTo("PodScheduled"));
        });
        status = await ExpectAsync(409, HttpMethod.Post, path, binding);
        Assert.That((string?)status["message"], Is.EqualTo(
            $"Operation cannot be fulfilled on pods/binding \"{name}\": pod {name} is already assigned to node \"n\""));
    }

    [TestCase("""{"metadata":{"name":"other"},"target":{"name":"n"}}""", 400,
        "name in URL does not match name in Binding object")]
    [TestCase("""{"metadata":{"name":"unbound"},"target":{}}""", 500, "target.name: Required value")]
    [TestCase("""{"metadata":{"name":"unbound","uid":"another"},"target":{"name":"n"}}""", 409, null)]
    [TestCase("""{"metadata":{"name":"unbound"},"target":{"name":"n"}}""", 409,
        "Operation cannot be fulfilled on pods/binding \"unbound\": pod unbound has non-empty .spec.schedulingGates")]
    public async Task Bind_Wrong_SaysWhy(string binding, int code, string? message)
    {
        await CreateAsync("unbound", """ "schedulingGates":[{"name":"wait"}], """);
        JsonNode status = await ExpectAsync(code, HttpMethod.Post, $"{Pods}/unbound/binding", binding);
        Assert.That((string?)status["message"], message is null ? Is.Not.Null : Is.EqualTo(message));
    }

    [Test]
    public async Task Evict_TakesFromTheBudgetUntilItIsEmpty()
    {
        await CreateBudgetAsync("web", """{"disruptionsAllowed":1,"currentHealthy":3,"desiredHealthy":3}""");
        await CreateRunningAsync("web-1", "web");
        await CreateRunningAsync("web-2", "web");
        await EvictAsync(201, "web-1");
        JsonNode budget = await ExpectAsync(200, HttpMethod.Get, $"{Budgets}/web");
        Assert.That((int?)budget["status"]!["disruptionsAllowed"], Is.Zero);
        Assert.That(budget["status"]!["disruptedPods"]!["web-1"], Is.Not.Null);
        JsonNode pod = await ExpectAsync(200, HttpMethod.Get, $"{Pods}/web-1");
        Assert.That(pod["metadata"]!["deletionTimestamp"], Is.Not.Null);
        Assert.That(pod["status"]!["conditions"]!.ToJsonString(), Does.Contain("EvictionByEvictionAPI"));

        JsonNode status = await EvictAsync(429, "web-2");
        Assert.That((string?)status["message"], Is.EqualTo(
            "Cannot evict pod as it would violate the pod's disruption budget."));
        Assert.That(status["details"]!["causes"]!.ToJsonString(), Is.EqualTo(
            """[{"reason":"DisruptionBudget","message":"The disruption budget web needs 3 healthy pods and has """
            + "3 currently\"}]"));
        pod = await ExpectAsync(200, HttpMethod.Get, $"{Pods}/web-2");
        Assert.That(pod["metadata"]!["deletionTimestamp"], Is.Null);
    }

    /// <summary>An eviction that does not reduce the number of healthy pods is always allowed.</summary>
    [TestCase("Pending", "True", 201)]
    [TestCase("Failed", "True", 201)]
    [TestCase("Running", "False", 201)]
    [TestCase("Running", "True", 429)]
    public async Task Evict_WithAnEmptyBudget_OnlyEndsWhatDoesNotCount(string phase, string ready, int code)
    {
        string app = $"{phase}-{ready}".ToLowerInvariant();
        await CreateBudgetAsync(app, """{"disruptionsAllowed":0,"currentHealthy":2,"desiredHealthy":2}""");
        await CreateRunningAsync(app, app, phase, ready);
        await EvictAsync(code, app);
    }

    [Test]
    public async Task Evict_BeforeTheBudgetIsReckoned_AsksToTryAgain()
    {
        await CreateBudgetAsync("new", """{"observedGeneration":0}""");
        await CreateRunningAsync("new", "new");
        JsonNode status = await EvictAsync(429, "new");
        Assert.That((int?)status["details"]!["retryAfterSeconds"], Is.EqualTo(10));
        await CreateBudgetAsync("newer", """{"disruptionsAllowed":5}""", app: "new");
        status = await EvictAsync(500, "new");
        Assert.That((string?)status["message"], Does.StartWith("This pod has more than one PodDisruptionBudget"));
    }

    [Test]
    public async Task EphemeralContainer_ComesAndStays()
    {
        JsonNode pod = await CreateAsync("looked-at");
        pod["spec"]!["ephemeralContainers"] = JsonNode.Parse("""[{"name":"debug","image":"busybox"}]""");
        pod["spec"]!["containers"]![0]!["image"] = "other";
        JsonNode after =
            await ExpectAsync(200, HttpMethod.Put, $"{Pods}/looked-at/ephemeralcontainers", pod.ToJsonString());
        Assert.That(
            ((string?)after["spec"]!["ephemeralContainers"]![0]!["name"], (
                string?)after["spec"]!["containers"]![0]!["image"],
                (int?)after["metadata"]!["generation"]),
            Is.EqualTo(("debug", "a", 2)));
        after["spec"]!["ephemeralContainers"] = new JsonArray();
        JsonNode status =
            await ExpectAsync(422, HttpMethod.Put, $"{Pods}/looked-at/ephemeralcontainers", after.ToJsonString());
        Assert.That(
            (string?)status["message"], Does.Contain("existing ephemeral containers \"debug\" may not be removed"));
    }

    [TestCase("""{"requests":{"cpu":"2"}}""", null)]
    [TestCase("{}", "resource requests cannot be removed")]
    [TestCase("""{"requests":{"cpu":"2"},"limits":{"cpu":"1"}}""", "must be less than or equal to cpu limit of 1")]
    [TestCase("""{"requests":{"cpu":"1","storage":"1"}}""", "only cpu and memory resources are mutable")]
    [TestCase("""{"requests":{"cpu":"1","memory":"1"},"limits":{"cpu":"1","memory":"1"}}""",
        "Pod QOS Class may not change as a result of resizing")]
    public async Task Resize_ChangesProcessorAndMemoryOnly(string resources, string? error)
    {
        JsonNode pod = await ExpectAsync(
            201,
            HttpMethod.Post,
            Pods,
            """
            {"metadata":{"generateName":"sized-"},
              "spec":{"containers":[{"name":"a","image":"a","resources":{"requests":{"cpu":"1"}}}]}}
            """);
        pod["spec"]!["containers"]![0]!["resources"] = JsonNode.Parse(resources);
        pod["spec"]!["containers"]![0]!["image"] = "other";
        JsonNode after = await ExpectAsync(
            error is null ? 200 : 422, HttpMethod.Put, $"{Pods}/{pod["metadata"]!["name"]}/resize", pod.ToJsonString());
        if (error is not null)
        {
            Assert.That((string?)after["message"], Does.Contain(error));
            return;
        }

        JsonNode container = after["spec"]!["containers"]![0]!;
        Assert.That(
            ((string?)container["resources"]!["requests"]!["cpu"], (string?)container["image"]),
            Is.EqualTo(("2", "a")));
    }

    [TestCase("GET", "exec", 400, "pod waiting does not have a host assigned")]
    [TestCase("POST", "exec?container=c", 400, "container c is not valid for pod waiting")]
    [TestCase("GET", "attach", 400, "pod waiting does not have a host assigned")]
    [TestCase("GET", "portforward", 400, "pod waiting does not have a host assigned")]
    [TestCase("GET", "proxy/metrics", 400, "address not allowed")]
    [TestCase("GET", "log?container=c", 400, "container c is not valid for pod waiting")]
    [TestCase("GET", "log", 204, null)]
    [TestCase("PUT", "log", 405, null)]
    public async Task Connect_WithoutANode_SaysWhatIsMissing(string method, string path, int code, string? message)
    {
        await _server.SendAsync(HttpMethod.Post, Pods, PodText("waiting"));
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Pods}/waiting/{path}");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That((int)response.StatusCode, Is.EqualTo(code), text);
        Assert.That(text, message is null ? Is.Not.Null : Does.Contain(message));
    }

    [Test]
    public async Task NegativeGracePeriod_IsStoredAsOneSecond()
    {
        JsonNode pod = await CreateAsync("hasty", """ "terminationGracePeriodSeconds":-1, """);
        Assert.That((int?)pod["spec"]!["terminationGracePeriodSeconds"], Is.EqualTo(1));
    }

    /// <summary>Simulated nodes have no agent that listens.</summary>
    [TestCase("log")]
    [TestCase("exec?command=ls")]
    public async Task Connect_ToANodeWithoutAgent_NamesTheNode(string path)
    {
        await _server.SendAsync(HttpMethod.Post, "/api/v1/nodes", """{"metadata":{"name":"silent"}}""");
        await CreateAsync("unheard", """ "nodeName":"silent", """);
        JsonNode response = await ExpectAsync(501, HttpMethod.Get, $"{Pods}/unheard/{path}", null);
        Assert.That((string?)response["message"], Does.StartWith("the node silent serves no logs"));
    }

    private static string PodText(string name, string fields = "", string app = "none") =>
        $$$"""
        {"metadata":{"name":"{{{name}}}","labels":{"app":"{{{app}}}"}},
          "spec":{ {{{fields}}} "containers":[{"name":"a","image":"a"}]}}
        """;

    /// <summary>The pod may already exist.</summary>
    private async Task<JsonNode> CreateAsync(string name, string fields = "") =>
        (await _server.SendAsync(HttpMethod.Post, Pods, PodText(name, fields))).Body;

    private async Task CreateRunningAsync(string name, string app, string phase = "Running", string ready = "True")
    {
        const string Fields = """ "nodeName":"n","terminationGracePeriodSeconds":30, """;
        JsonNode pod = await ExpectAsync(201, HttpMethod.Post, Pods, PodText(name, Fields, app));
        pod["status"] = JsonNode.Parse(
            $$$"""{"phase":"{{{phase}}}","conditions":[{"type":"Ready","status":"{{{ready}}}"}]}""");
        await ExpectAsync(200, HttpMethod.Put, $"{Pods}/{name}/status", pod.ToJsonString());
    }

    private async Task CreateBudgetAsync(string name, string status, string? app = null)
    {
        JsonNode budget = await ExpectAsync(
            201,
            HttpMethod.Post,
            Budgets,
            $$$"""
            {"metadata":{"name":"{{{name}}}"},
              "spec":{"minAvailable":2,"selector":{"matchLabels":{"app":"{{{app ?? name}}}"} } } }
            """);
        budget["status"] = JsonNode.Parse(status);
        budget["status"]!["observedGeneration"] ??= 1;
        await ExpectAsync(200, HttpMethod.Put, $"{Budgets}/{name}/status", budget.ToJsonString());
    }

    private Task<JsonNode> EvictAsync(int code, string name) => ExpectAsync(
        code, HttpMethod.Post, $"{Pods}/{name}/eviction", $$$"""{"metadata":{"name":"{{{name}}}"}}""");

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, string? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body);
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
