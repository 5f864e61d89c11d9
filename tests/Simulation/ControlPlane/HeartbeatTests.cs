using Keelson.ApiServer;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.FlowControl;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Simulation.ControlPlane;

/// <summary>Goal: the lease renewals of other machines wait for each other in the API server.</summary>
[Category("Long")]
public sealed class HeartbeatTests
{
    [TestCase(40_000, true)]
    [TestCase(0, false)]
    public void RenewalInACrowd_WaitsForMore_IfItComesOverTheNetwork(int port, bool waits) =>
        VirtualThread.Run(async time =>
        {
            var http = new HttpServer(new HttpServerOptions { Listen = [] });
            ApiServerCore core = await ApiServerCore.StartAsync(
                ControlPlaneRun.OptionsOf(1), new MemoryStore(), http, time, NullLogger.Instance);
            using var client = new HttpMessageInvoker(
                new DirectHandler(core.Application, KnownUser.Of("nodes", ["system:masters"])) { Port = port });
            long began = time.GetTimestamp();

            for (int node = 0; node < HeartbeatBatches.PerSecondMin; node++)
            {
                await RenewAsync(client, $"n{node}");
            }

            Assert.That(time.GetElapsedTime(began), Is.EqualTo(TimeSpan.Zero));

            await RenewAsync(client, "last");
            Assert.That(time.GetElapsedTime(began), Is.EqualTo(waits ? HeartbeatBatches.WaitMax : TimeSpan.Zero));
        });

    /// <summary>The update of a lease creates it.</summary>
    private static async Task RenewAsync(HttpMessageInvoker client, string node)
    {
        string path = $"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{node}";
        using var request = new HttpRequestMessage(HttpMethod.Put, $"https://simulated{path}")
        {
            Content = new StringContent($$$"""{"metadata":{"name":"{{{node}}}"}}""", null, "application/json"),
        };
        using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
        response.EnsureSuccessStatusCode();
    }
}
