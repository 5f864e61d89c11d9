using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.Client.Metrics;

namespace Keelson.NodeAgent.Context;

/// <summary>What the agent counts as it works, under the kubelet's names (kubernetes, pkg/kubelet/metrics).</summary>
internal sealed class NodeMetrics(Meter meter)
{
    public Histogram<double> PodStarts { get; } = meter.Histograms(
        "kubelet_pod_start_duration_seconds",
        "Time from first seeing a pod until it runs.",
        [
            0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700,
            3600,
        ])[""];

    public MetricFamily<Histogram<double>> PodSyncs { get; } = meter.Histograms(
        "kubelet_pod_worker_duration_seconds", "Time to sync one pod.", MetricFamilies.DefaultBounds, "operation_type");

    public MetricFamily<Histogram<double>> CgroupWrites { get; } = meter.Histograms(
        "kubelet_cgroup_manager_duration_seconds",
        "Time to create or update a pod's cgroup.",
        MetricFamilies.DefaultBounds,
        "operation_type");

    public MetricFamily<Histogram<double>> VolumeOperations { get; } = meter.Histograms(
        "storage_operation_duration_seconds",
        "Time to mount a volume.",
        [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600],
        "operation_name",
        "status",
        "volume_plugin");

    public MetricFamily<Counter<long>> Evictions { get; } =
        meter.Counters("kubelet_evictions", "Evicted pods, by the signal.", "eviction_signal");

    /// <summary>By the pod's UID. They go with their pod, which instruments cannot.</summary>
    public ConcurrentDictionary<string, ConcurrentDictionary<ProbeSeries, long>> Probes { get; } = [];

    /// <summary>A volume from a claim counts as a claim, whatever provides the storage.</summary>
    public static string PluginOf(Volume volume) => "kubernetes.io/" + volume switch
    {
        { ConfigMap: not null } => "configmap",
        { Secret: not null } => "secret",
        { Projected: not null } => "projected",
        { DownwardAPI: not null } => "downward-api",
        { EmptyDir: not null } => "empty-dir",
        { HostPath: not null } => "host-path",
        { Nfs: not null } => "nfs",
        { Csi: not null } => "csi",
        _ => "persistent-volume-claim",
    };

    public void CountProbe(string podUid, ProbeSeries series) =>
        Probes.GetOrAdd(podUid, static _ => []).AddOrUpdate(series, 1, static (_, count) => count + 1);

    /// <param name="Type">"Liveness", "Readiness" or "Startup".</param>
    /// <param name="Result">"successful", "failed" or "unknown".</param>
    public sealed record ProbeSeries(string Container, string Type, string Result);
}
