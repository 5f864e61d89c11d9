using System.Diagnostics;
using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Bench.ScaleOut;

/// <summary>Tasks that each repeat a call, spread over the instances.</summary>
/// <param name="call">Takes the instance, and a key that is the task's own.</param>
internal sealed class ScaleOutLoad(
    Deployment deployment, string name, int tasks, Func<int, string, ValueTask> call, bool sends = false)
{
    private static readonly string Value = new('v', 200);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(0.3);
    private static readonly TimeSpan DeliveryMax = TimeSpan.FromSeconds(30);
    private static readonly HybridCacheEntryOptions NoMemory =
        new() { Flags = HybridCacheEntryFlags.DisableLocalCache };

    /// <summary>In order: the reads find what the writes have left.</summary>
    public static ScaleOutLoad[] Of(Deployment deployment)
    {
        return
        [
            new(deployment, "send", 1, SendAsync, sends: true), new(deployment, "send", 64, SendAsync, sends: true),
            new(deployment, "set", 1, SetAsync), new(deployment, "set", 64, SetAsync),
            new(deployment, "read from the store", 1, (instance, key) => ReadAsync(instance, key, NoMemory)),
            new(deployment, "read from the store", 64, (instance, key) => ReadAsync(instance, key, NoMemory)),
            new(deployment, "read from memory", 1, (instance, key) => ReadAsync(instance, key, options: null)),
        ];

        ValueTask SendAsync(int instance, string key) => new(deployment.Hubs[instance].SendAllAsync("Hear", [Value]));

        ValueTask SetAsync(int instance, string key) => deployment.Caches[instance].SetAsync(key, Value);

        async ValueTask ReadAsync(int instance, string key, HybridCacheEntryOptions? options) =>
            await deployment.Caches[instance].GetOrCreateAsync<string>(
                key, static _ => throw new InvalidOperationException("expected a hit, found a miss"), options);
    }

    public async Task<Turn> MeasureAsync(string deploymentName, TimeSpan length)
    {
        await RunAsync(WarmUp);
        (long began, double cpu) = (Stopwatch.GetTimestamp(), deployment.CpuSeconds);
        long calls = await RunAsync(length);
        return new Turn(
            $"{name}, {tasks} at a time",
            deploymentName,
            calls / Stopwatch.GetElapsedTime(began).TotalSeconds,
            (deployment.CpuSeconds - cpu) * 1e6 / calls);
    }

    /// <summary>A run of sends ends when each client has each message.</summary>
    private async Task<long> RunAsync(TimeSpan length)
    {
        long before = deployment.Clients[0].Messages;
        using var turn = new CancellationTokenSource(length);
        long[] counts = await Task.WhenAll(Enumerable.Range(0, tasks).Select(task => Task.Run(async () =>
        {
            long count = 0;
            for (string key = $"key-{task}"; !turn.IsCancellationRequested; count++)
            {
                // A single task visits all instances, since a leader's replica is faster than a follower's.
                await call((int)((task + count) % Deployment.Instances), key);
            }

            return count;
        })));
        long calls = counts.Sum();
        using var delivery = new CancellationTokenSource(DeliveryMax);
        while (sends && deployment.Clients.Any(client => client.Messages != before + calls))
        {
            await Task.Delay(1, delivery.Token);
        }

        return calls;
    }
}
