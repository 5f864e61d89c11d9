using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>The values given on the command line.</summary>
internal sealed record Values
{
    /// <summary>The servers that are launched; the first is the yardstick.</summary>
    public required IReadOnlyList<ServerKind> Kinds { get; init; }

    /// <summary>A running server, in place of those.</summary>
    public ILoadTarget? Attached { get; init; }

    /// <inheritdoc cref="WorkloadPlan.IsSubset"/>
    public bool IsSubset { get; init; }

    public required string DataRoot { get; init; }

    public required BenchResults Results { get; init; }

    public required int KeyBytes { get; init; }

    public required int ValueBytes { get; init; }

    public required int Keys { get; init; }

    public required Shape Shape { get; init; }

    public required ClientKind Client { get; init; }

    public required int Rounds { get; init; }

    public required double Seconds { get; init; }

    public required double WarmUpSeconds { get; init; }

    public required long WarmUpOperations { get; init; }

    public required double Rate { get; init; }

    /// <summary>0 leaves it to the command.</summary>
    public int Members { get; init; }

    public required Route Through { get; init; }

    /// <summary>0 leaves it to the command.</summary>
    public required int Missed { get; init; }

    /// <summary>No counting of durable writes by strace, nor of system calls by perf.</summary>
    public required bool IsUntraced { get; init; }

    public int MembersOfCluster => Members > 0 ? Members : 3;

    public SessionOptions Session => new()
    {
        Shape = Shape,
        Client = Client,
        Rate = Rate,
        Seconds = Seconds,
        WarmUpSeconds = WarmUpSeconds,
        WarmUpOperations = WarmUpOperations,
    };

    public WorkloadPlan Plan(string workload) => new()
    {
        Name = workload,
        IsSubset = IsSubset,
        Shape = Shape,
        KeyBytes = KeyBytes,
        ValueBytes = ValueBytes,
        Keys = Keys > 0 ? Keys : WorkloadPlan.DefaultKeys(workload),
    };
}
