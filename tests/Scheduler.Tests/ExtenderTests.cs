using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Rpc.Server;
using Keelson.Scheduler.Configuration;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: an extender that was written for kube-scheduler has the same say here.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class ExtenderTests : IHttpApplication<HttpContext>
{
    /// <summary>By verb; one without a response fails.</summary>
    private readonly ConcurrentDictionary<string, Func<JsonNode, string>> _responses = [];

    private readonly ConcurrentDictionary<string, JsonNode> _requests = [];
    private ApiClient _client = null!;

    [TestCase(true)]
    [TestCase(false)]
    public Task Pod_GoesToTheBestNode_OfThoseThatPassTheFilter(bool hasCache) => RunAsync(
        each => each with { FilterVerb = "filter", PrioritizeVerb = "rank", Weight = 1, HasNodeCache = hasCache },
        async () =>
        {
            _responses["filter"] = _ => hasCache
                ? "{'nodenames':['b','c']}"
                : "{'Nodes':{'items':[{'metadata':{'name':'b'}},{'metadata':{'name':'c'}}]}}";
            _responses["rank"] = static _ => "[{'Host':'a','Score':10},{'Host':'c','Score':9}]";
            Assert.That(await PlaceAsync(Samples.Pod()), Is.EqualTo("c"));
            Assert.That(
                (hasCache ? _requests["rank"]["NodeNames"] : _requests["rank"]["Nodes"]!["items"])!.AsArray(),
                Has.Count.EqualTo(2));
        });

    [Test]
    public Task Pod_ThatIsRefusedEverywhere_HasTheExtendersReasons() => RunAsync(
        static each => each with { FilterVerb = "filter" },
        async () =>
        {
            _responses["filter"] = static _ =>
                "{'FailedNodes':{'a':'no licence','b':'no licence'},'FailedAndUnresolvableNodes':{'c':'too old'}}";
            Assert.That(
                await PlaceAsync(Samples.Pod()), Does.StartWith("0/3 nodes are available: 1 too old, 2 no licence."));
        });

    [TestCase(false, "cpu=1", "^failed filter with extender at URL http://127.0.0.1:[0-9]+/x/filter, code 500$")]
    [TestCase(true, "cpu=1", "^[abc]$")]
    [TestCase(false, "memory=1Mi", "^[abc]$")]
    public Task Failure_StopsOnlyThePodsThatNeedTheExtender(bool isIgnorable, string requests, string expected) =>
        RunAsync(
        each => each with { FilterVerb = "filter", IsIgnorable = isIgnorable, ManagedResources = ["cpu"] },
        async () => Assert.That(await PlaceAsync(Samples.Pod(requests)), Does.Match(expected)));

    [Test]
    public Task Binding_IsLeftToTheExtender() => RunAsync(
        static each => each with { BindVerb = "bind" },
        async () =>
        {
            _responses["bind"] = static request => $"{{'Error':'not {request["PodName"]}'}}";
            Pod pod = Samples.Pod();
            Assert.That(await PlaceAsync(pod), Is.EqualTo($"not {pod.Metadata.Name}"));
        });

    [Test]
    public Task Preemption_TakesPlace_OnlyWhereTheExtenderAgrees() => RunAsync(
        static each => each with { PreemptVerb = "preempt", HasNodeCache = true },
        async () =>
        {
            _responses["preempt"] = static request =>
                $"{{'NodeNameToMetaVictims':{{'b':{request["NodeNameToMetaVictims"]!["b"]}}}}}";
            await _client.CreateAsync(
                Samples.Read<Objects.SchedulingV1.PriorityClass>("{'metadata':{'name':'high'},'value':9}"));
            for (int count = 0; count < 3; count++)
            {
                await PlaceAsync(Samples.Pod("cpu=4"));
            }

            Pod urgent = Samples.Pod("cpu=4", "'priorityClassName':'high'");
            await PlaceAsync(urgent);
            Assert.That(
                (await _client.GetAsync<Pod>("default", urgent.Metadata.Name)).Status.NominatedNodeName,
                Is.EqualTo("b"));
        });

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
    }

    async Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context)
    {
        string verb = context.Request.Path.Value!["/x/".Length..];
        JsonNode request = _requests[verb] = (await JsonNode.ParseAsync(context.Request.Body))!;
        string? response = _responses.GetValueOrDefault(verb)?.Invoke(request);
        context.Response.StatusCode = response is null ? 500 : 200;
        await context.Response.WriteAsync(response?.Replace('\'', '"') ?? "");
    }

    private async Task RunAsync(Func<Extender, Extender> configure, Func<Task> test)
    {
        await using var web = new HttpServer(
            new HttpServerOptions { Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0))] });
        await web.StartAsync(this, default);
        await using TestServer server = await TestServer.StartAsync();
        _client = server.Connect();
        await Task.WhenAll("abc".Select(name => _client.CreateAsync(Samples.Node($"{name}"))));
        await using var informers = new SharedInformers(_client, TimeProvider.System, NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        Task running = new PodScheduler(new SchedulerOptions
        {
            Client = _client,
            Informers = informers,
            Random = new TestRandom(1),
            Configuration = new()
            {
                Extenders =
                    [configure(new(new() { Server = new Uri($"http://{web.EndPoints[0]}/x"), IsWebhook = true }))],
            },
        }).RunAsync(stop.Token);
        await test();
        await stop.CancelAsync();
        await running;
    }

    /// <summary>The pod's node, or why it has none.</summary>
    private async Task<string> PlaceAsync(Pod pod)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        for (pod = await _client.CreateAsync(pod); pod.Status.Conditions is null; await Task.Delay(20, limit.Token))
        {
            pod = await _client.GetAsync<Pod>("default", pod.Metadata.Name);
        }

        return pod.Spec.NodeName + pod.Status.Conditions[0].Message;
    }
}
