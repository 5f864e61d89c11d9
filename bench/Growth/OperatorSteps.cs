using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Operators;
using Keelson.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Bench.Growth;

/// <summary>An operator that keeps a Secret for each shipment, and has a finalizer.</summary>
internal sealed class OperatorSteps(ApiClient client, SemaphoreSlim finalized)
    : IReconciler<ConfigMap>, IFinalizer<ConfigMap>
{
    public static async Task RunAsync(TestCluster cluster, Meter meter)
    {
        using var finalized = new SemaphoreSlim(0);
        await ClientSteps.CreateAllAsync(cluster.Client, meter);
        using IHost host = new HostBuilder().ConfigureServices(services => services
            .AddSingleton(cluster.Client).AddSingleton(cluster.Clock).AddSingleton(finalized).AddOperator("depot")
            .For<ConfigMap>().Owns<Secret>().FinalizeWith<OperatorSteps>("example.com/depot")
            .ReconcileWith<OperatorSteps>(workers: 8)).Build();
        await meter.PerItemAsync("the start of an operator", async () =>
        {
            await host.StartAsync();
            await cluster.Client.WatchAsync<Secret>(ClientSteps.Space).Take(meter.Size).CountAsync();
        });
        await meter.PerCallAsync("a change that it repairs, with WaitForAsync", async number =>
        {
            await cluster.Client.DeleteAsync<Secret>(ClientSteps.Space, ClientSteps.NameOf(number));
            await cluster.WaitForAsync<Secret>(ClientSteps.Space, ClientSteps.NameOf(number));
        });
        await meter.PerItemAsync("its finalizer", async () =>
        {
            await cluster.Client.DeleteCollectionAsync(ConfigMap.Definition, ClientSteps.Space);
            for (int count = 0; count < meter.Size; count++)
            {
                await finalized.WaitAsync();
            }
        });
        await host.StopAsync();
    }

    public async Task<ReconcileResult> ReconcileAsync(ConfigMap resource, CancellationToken cancellation)
    {
        if (resource.Data?.ContainsKey("sender") == true)
        {
            var secret = new Secret { Metadata = { Namespace = ClientSteps.Space, Name = resource.Metadata.Name } };
            await client.ApplyAsync(secret.ControlledBy(resource), "depot", force: true, cancellation);
        }

        return ReconcileResult.Done;
    }

    public Task<ReconcileResult> FinalizeAsync(ConfigMap resource, CancellationToken cancellation)
    {
        finalized.Release();
        return Task.FromResult(ReconcileResult.Done);
    }
}
