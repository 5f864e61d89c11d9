using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Events;
using Keelson.Client.Queues;
using Keelson.Objects.CoreV1;
using Keelson.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Bench.Growth;

/// <summary>The calls of the Kubernetes client, with its caches and queues.</summary>
internal sealed class ClientSteps(ApiClient client, Meter meter)
{
    public const string Space = "default";

    public static async Task RunAsync(TestCluster cluster, Meter meter)
    {
        var steps = new ClientSteps(cluster.Client, meter);
        await meter.PerItemAsync("CreateAsync", () => CreateAllAsync(cluster.Client, meter));
        await steps.ReadAsync();
        await steps.CacheAsync();
        await steps.QueueAsync();
        await steps.WriteAsync();
    }

    public static string NameOf(int number) => $"shipment-{number}";

    public static ConfigMap MapOf(int number, string state = "sent") => new()
    {
        Metadata = { Namespace = Space, Name = NameOf(number), Labels = new() { ["depot"] = $"{number / 10}" } },
        Data = new() { ["sender"] = Shipment.SenderOf(number), ["state"] = state },
    };

    /// <summary>Fewer at once than the API server would refuse.</summary>
    public static Task CreateAllAsync(ApiClient client, Meter meter) => Parallel.ForEachAsync(
        meter.Numbers,
        new ParallelOptions { MaxDegreeOfParallelism = 32 },
        async (number, stop) => await client.CreateAsync(MapOf(number), stop));

    private async Task ReadAsync()
    {
        await meter.PerCallAsync("GetAsync", number => client.GetAsync<ConfigMap>(Space, NameOf(number)));
        await meter.PerItemAsync("ListAsync", () => client.ListAsync<ConfigMap>(Space));
        await meter.PerCallAsync("… of the first 20", _ => client.ListAsync<ConfigMap>(Space, new() { Limit = 20 }));
        await meter.PerCallAsync("… by name", number =>
            client.ListAsync<ConfigMap>(Space, new() { FieldSelector = $"metadata.name={NameOf(number)}" }));
        await meter.PerItemAsync("… by label", () =>
            client.ListAsync<ConfigMap>(Space, new() { LabelSelector = "depot=1" }));
        await meter.PerItemAsync(
            "WatchAsync", async () => await client.WatchAsync<ConfigMap>(Space).Take(meter.Size).CountAsync());
        await meter.PerCallAsync("DiscoverAsync", _ => client.DiscoverAsync());
    }

    private async Task CacheAsync()
    {
        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        SharedInformer<ConfigMap> maps = informers.For<ConfigMap>();
        maps.AddIndex("kind", static map => [map.Data?.GetValueOrDefault("state") ?? ""]);
        maps.AddIndex("depot", static map => [map.Metadata.Labels?.GetValueOrDefault("depot") ?? ""]);
        await meter.PerItemAsync("the start of an informer", () =>
        {
            informers.Start();
            return informers.WaitForSyncAsync(default);
        });
        await meter.PerCallAsync("ByIndex", at => Task.FromResult(maps.Lister.ByIndex("depot", $"{at / 10}")));
        await meter.PerCallAsync("a change that reaches it", async number =>
        {
            ConfigMap changed = await client.UpdateAsync(MapOf(number, "delayed"));
            await maps.WaitForVersionAsync(long.Parse(changed.Metadata.ResourceVersion, provider: null), default);
        });
    }

    private async Task QueueAsync()
    {
        using var queue = new Workqueue<int>(TimeProvider.System);
        await meter.PerItemAsync("Workqueue.AddRateLimited, AddAfter, Add, TakeAsync", async () =>
        {
            foreach (int number in meter.Numbers)
            {
                queue.AddRateLimited(number);
                queue.AddAfter(number, TimeSpan.FromMinutes(number + 1));
                queue.Add(number);
            }

            for (int taken = 0; taken < meter.Size; taken++)
            {
                queue.Done(await queue.TakeAsync(default));
            }
        });
        await meter.PerItemAsync("EventRecorder.Normal", async () =>
        {
            await using var events =
                new EventRecorder(client, new() { Component = "depot" }, TimeProvider.System, NullLogger.Instance);
            foreach (int number in meter.Numbers)
            {
                events.Normal(MapOf(number), "Sent", "The parcel has left the depot.");
            }
        });
    }

    private async Task WriteAsync()
    {
        byte[] patch = """{"data": {"state": "lost"}}"""u8.ToArray();
        await meter.PerCallAsync("UpdateAsync", number => client.UpdateAsync(MapOf(number, "found")));
        await meter.PerCallAsync("PatchAsync", number => client.PatchAsync(MapOf(number), patch, PatchType.Merge));
        await meter.PerCallAsync("ApplyAsync", number => client.ApplyAsync(MapOf(number), "depot", force: true));
        await meter.PerCallAsync("DeleteAsync", number => client.DeleteAsync<ConfigMap>(Space, NameOf(number)));
        await meter.PerItemAsync(
            "DeleteCollectionAsync", () => client.DeleteCollectionAsync(ConfigMap.Definition, Space));
    }
}
