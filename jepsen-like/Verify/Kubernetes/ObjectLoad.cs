using System.Diagnostics;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Workloads;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Kubernetes;

/// <summary>Gets or replaces ConfigMaps. The server's CPU is unknown: a call may reach any API server.</summary>
internal sealed class ObjectLoad(ApiClient api, string ns, WriteBudget budget)
{
    private const int MetadataBytes = 400;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private int _created;

    public async Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options)
    {
        for (; _created < plan.Keys; _created++)
        {
            await CallAsync(timeout => api.CreateAsync(Make(_created, plan), timeout));
        }

        await DriveAsync(plan, options with { Seconds = options.WarmUpSeconds });
        var time = Stopwatch.StartNew();
        Histogram latencies = await DriveAsync(plan, options);
        return new Measurement
        {
            Seconds = Math.Max(options.Seconds, time.Elapsed.TotalSeconds),
            Operations = latencies.Count,
            CpuSeconds = double.NaN,
            P50Micros = latencies.Percentile(50) / 1e3,
            P99Micros = latencies.Percentile(99) / 1e3,
            P999Micros = latencies.Percentile(99.9) / 1e3,
            MaxMicros = latencies.Max / 1e3,
        };
    }

    private async Task<Histogram> DriveAsync(WorkloadPlan plan, SessionOptions options)
    {
        var latencies = new Histogram();
        var time = Stopwatch.StartNew();
        int taken = -1;
        await Task.WhenAll(Enumerable.Range(0, plan.Shape.Slots).Select(async _ =>
        {
            while (true)
            {
                int number = Interlocked.Increment(ref taken);
                double now = time.Elapsed.TotalSeconds;
                double due = options.Rate > 0 ? number / options.Rate : now;
                if (Math.Max(now, due) >= options.Seconds)
                {
                    return;
                }

                // A call that waited for others counts from when it was due, but a late timer is not the server's.
                if (due > now)
                {
                    await Task.Delay(TimeSpan.FromSeconds(due - now));
                    due = time.Elapsed.TotalSeconds;
                }

                await CallAsync(timeout => plan.Name == "get"
                    ? api.GetAsync<ConfigMap>(ns, $"o{number % plan.Keys}", timeout)
                    : api.UpdateAsync(Make(number % plan.Keys, plan), timeout));
                lock (latencies)
                {
                    latencies.Record((long)((time.Elapsed.TotalSeconds - due) * 1e9));
                }
            }
        }));
        return latencies;
    }

    private async Task CallAsync(Func<CancellationToken, Task> call)
    {
        budget.ThrowIfOver();
        using var timeout = new CancellationTokenSource(Timeout);
        await call(timeout.Token);
    }

    /// <summary>Each value is new, because a server does not store an update that changes nothing.</summary>
    private ConfigMap Make(int number, WorkloadPlan plan)
    {
        budget.Spend(MetadataBytes + plan.ValueBytes);
        return new ConfigMap
        {
            Metadata = { Namespace = ns, Name = $"o{number}" },
            Data = new() { ["value"] = Random.Shared.GetHexString(plan.ValueBytes) },
        };
    }
}
