using Keelson.ApiServer;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Pipeline;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Goal: frequent requests do not grow more expensive unnoticed. Method: the whole API server runs on the test's
/// thread, whose allocations no other test adds to. Others can empty shared pools and caches, so the cheapest of many
/// requests counts. Each limit is about a tenth above what was measured: lower it when a request gets cheaper.
/// </summary>
[Category("Long")]
public sealed class RequestAllocationTests
{
    private const int Repeats = 100;
    private const string Json = "application/json";
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string Watch = "watch=true&allowWatchBookmarks=true&fieldSelector=spec.nodeName%3Dnode";
    private const string Lease = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node";

    private const string Pod = """
        {"metadata":{"name":"web-NUMBER","labels":{"app":"web"}},"spec":{"nodeName":"node-NUMBER",
        "volumes":[{"name":"settings","configMap":{"name":"web"}}],"containers":[{"name":"web","image":"web:1",
        "ports":[{"containerPort":80}],"env":[{"name":"MODE","value":"production"},{"name":"LOG","value":"info"}],
        "resources":{"limits":{"cpu":"500m","memory":"256Mi"}},"readinessProbe":{"httpGet":{"port":80}},
        "volumeMounts":[{"name":"settings","mountPath":"/etc/web"}]}]}}
        """;

    private const string Renewal = """
        {"metadata":{"name":"node","resourceVersion":"VERSION"},
        "spec":{"holderIdentity":"node","leaseDurationSeconds":40,"renewTime":"2026-01-01T00:00:00.NUMBERZ"}}
        """;

    [TestCase("get", Json, 5_900)]
    [TestCase("get", DirectHandler.Protobuf, 6_200)]
    [TestCase("list", Json, 14_000)]
    [TestCase("list", DirectHandler.Protobuf, 11_700)]
    [TestCase("create", DirectHandler.Protobuf, 78_000)]
    [TestCase("patch", DirectHandler.Protobuf, 76_500)]
    [TestCase("renew", DirectHandler.Protobuf, 23_000)]
    [TestCase("watch", DirectHandler.Protobuf, 9_000)]
    public void Request_AllocatesWithinItsLimit(string verb, string accept, int bytesMax) =>
        VirtualThread.Run(async time =>
        {
            long version = 0;
            var store = new MemoryStore { OnChange = change => version = change.Current.ModRevision.Value };
            var http = new HttpServer(new HttpServerOptions { Listen = [] });
            ApiServerCore core =
                await ApiServerCore.StartAsync(ControlPlaneRun.OptionsOf(0), store, http, time, NullLogger.Instance);
            for (int number = 0; number < Repeats; number++)
            {
                await MeasureAsync(core, await ContextOfAsync("create", number, version), time);
            }

            long least = long.MaxValue;
            for (int number = Repeats; number < 2 * Repeats; number++)
            {
                HttpContext context = await ContextOfAsync(verb, number, version);
                context.Request.Headers.Accept = accept;
                long bytes = await MeasureAsync(core, context, time);
                // The first renewal creates the lease.
                if (number > Repeats)
                {
                    least = Math.Min(least, bytes);
                }
            }

            Assert.That(least, Is.AtMost(bytesMax));
        });

    private static async Task<long> MeasureAsync(ApiServerCore core, HttpContext context, VirtualTime time)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Task serving = core.Application.ProcessRequestAsync(context);
        // Time passes only when the watch cache has handled the change too.
        await Task.Delay(TimeSpan.FromMilliseconds(1), time);
        long bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        // A watch goes on, and holds most of what it has allocated.
        Assert.That(serving.IsCompletedSuccessfully, Is.Not.EqualTo(context.Request.Query.ContainsKey("watch")));
        Assert.That(context.Response.StatusCode, Is.AnyOf(200, 201));
        return bytes;
    }

    private static async Task<HttpContext> ContextOfAsync(string verb, int number, long version)
    {
        (HttpMethod method, string path, string body) = verb switch
        {
            "get" => (HttpMethod.Get, $"{Pods}/web-000000", ""),
            "list" => (HttpMethod.Get, $"{Pods}?limit=500", ""),
            "watch" => (HttpMethod.Get, $"{Pods}?{Watch}&resourceVersion={version}", ""),
            "create" => (HttpMethod.Post, Pods, Pod),
            "renew" => (HttpMethod.Put, Lease, Renewal),
            _ => (HttpMethod.Patch, $"{Pods}/web-000000",
                """{"spec":{"containers":[{"name":"web","image":"web:NUMBER"}]}}"""),
        };
        body = body.Replace("NUMBER", $"{number:D6}", StringComparison.Ordinal)
            .Replace("VERSION", $"{version}", StringComparison.Ordinal);
        var context = new DefaultHttpContext();
        context.Features.Set(KnownUser.Of("tester", ["system:masters"]));
        using var message = new HttpRequestMessage(method, $"https://simulated{path}");
        await InProcessHandler.CopyAsync(message, context.Request, CancellationToken.None);
        context.Request.ContentType = verb == "patch" ? "application/strategic-merge-patch+json" : Json;
        context.Request.Body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(body));
        return context;
    }
}
