using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>A server that takes load, whoever started it.</summary>
internal interface ILoadTarget
{
    string Name { get; }

    /// <summary>Where its curve of latencies begins, in calls per second.</summary>
    double LowestRate => 500;

    /// <summary>Writes the data that the workload needs, and measures one round.</summary>
    Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options);
}
