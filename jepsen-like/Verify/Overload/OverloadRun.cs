using System.Text;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Member = Keelson.Chaos.Servers.Member;

namespace Keelson.Chaos.Overload;

/// <summary>
/// Floods a cluster of real processes, then checks that light clients were still served and that no leader, lease or
/// write was lost.
/// </summary>
internal sealed class OverloadRun(ServerKind kind, ChaosOptions options, RunRecord run)
{
    /// <summary>
    /// Members elect a new leader after this long without a message from the old one (etcd's default).
    /// </summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(1);

    // The first limit is for the managed heap; pages and buffers lie outside it.
    private const long HeapBytesMax = 256L << 20;
    private const long MemoryBytesMax = 2 * HeapBytesMax;

    private static readonly TimeSpan LatencyMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken stopping)
    {
        run.Servers.Add(ServerRecord.Of(kind));

        // In hexadecimal digits; a native program ignores the number if it begins with 0x.
        string[] words = [$"DOTNET_GCHeapHardLimit={HeapBytesMax:x}", kind.Program, .. kind.Arguments];
        Cluster cluster = await Cluster.StartAsync(new ServerKind(kind.Name, "env", words), options, stopping);
        var findings = new Findings();
        using (cluster)
        {
            if (await FloodAsync(cluster, findings, stopping) is { } fault)
            {
                findings.Anomalies.Add(Anomaly.Of(Guarantee.Overload, fault));
            }
        }

        cluster.RemoveData();
        run.Add(ChaosRecord.Of(kind.Name, findings, [], []));
    }

    /// <summary>Describes what went wrong; null if nothing did.</summary>
    private async Task<string?> FloodAsync(Cluster cluster, Findings findings, CancellationToken stopping)
    {
        using var lightClients = new LightClients(cluster.Members);
        using var flood = new Flood(cluster.Members, options.Clients);
        using var stalls = new StallMeter();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task flooding = flood.RunAsync(ended.Token);
        Log($"{options.Clients} clients write at once, others read everything, and some never read an answer");
        await lightClients.RunAsync(options.Duration, stopping);
        TimeSpan stall = stalls.Longest;
        await ended.CancelAsync();
        await flooding;
        Log($"{flood}");
        TimeSpan recovery = await lightClients.UntilFastAsync();
        Describe(lightClients, stall, recovery);
        findings.Cover(Guarantee.Overload, null, ((int)lightClients.Latencies.Count, 10, "calls of light clients"));
        return lightClients.Faults.FirstOrDefault()
            ?? Check(lightClients, stall, recovery)
            ?? await FindLossAsync(cluster, flood.Writes);
    }

    private static string? Check(LightClients lightClients, TimeSpan stall, TimeSpan recovery) => lightClients switch
    {
        { AnonymousBytesMax: > MemoryBytesMax } => $"a member needed {lightClients.AnonymousBytesMax} bytes of memory",
        { Acquisitions: 0 } => "nobody got the lock",
        { Terms: > 1 } when stall < ElectionTimeout / 2 => "the leader changed",
        _ when lightClients.Latencies.Percentile(99) > LatencyMax.TotalNanoseconds =>
            $"one call in a hundred of a paced client took longer than {LatencyMax}",
        _ when recovery > RecoveryMax => $"after the flood it took {recovery} until calls were quick again",
        _ => null,
    };

    /// <summary>Checks that every member has every acknowledged write.</summary>
    private static async Task<string?> FindLossAsync(Cluster cluster, FloodWrites writes)
    {
        foreach (Member member in cluster.Members)
        {
            using var channel = new EtcdChannel(
                new EtcdChannelOptions { Endpoints = [new Uri($"http://{member.Plan.Client}")] });
            RpcResult<RangeReply> read = await new EtcdClient(channel).RangeAsync(
                new RangeCommand(KeyBounds.Prefix(Encoding.ASCII.GetBytes(FloodWrites.KeyPrefix))),
                CancellationToken.None);
            int lost = read.Value is null ? -1 : writes.CountLost(read.Value.Values.ToDictionary(
                static value => Encoding.ASCII.GetString(value.Key.Span),
                static value => FloodWrites.NumberIn(value.Value.Span)));
            if (lost != 0)
            {
                return $"{member.Plan.Name} has lost {lost} acknowledged writes ({read.Status})";
            }
        }

        return null;
    }

    private void Describe(LightClients lightClients, TimeSpan stall, TimeSpan recovery)
    {
        Log($"{lightClients.Latencies.Count} calls of paced clients: median "
            + $"{lightClients.Latencies.Percentile(50) / 1_000_000} ms, p99 "
            + $"{lightClients.Latencies.Percentile(99) / 1_000_000} ms; quick again after "
            + $"{recovery.TotalMilliseconds:0} ms");
        Log($"{lightClients.Acquisitions} turns with the lock, {lightClients.Terms} terms, "
            + $"{lightClients.AnonymousBytesMax >> 20} MiB at most; "
            + $"the machine stood still for {stall.TotalMilliseconds:0} ms");
    }

    private void Log(string text) =>
        run.Note($"{kind.Name}: {text}.");
}
