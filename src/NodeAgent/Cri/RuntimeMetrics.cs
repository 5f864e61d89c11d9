using System.Diagnostics.Metrics;
using Keelson.Client.Metrics;
using Keelson.NodeAgent.Cri.Messages;

namespace Keelson.NodeAgent.Cri;

/// <summary>The calls to the runtime (kubernetes, pkg/kubelet/kuberuntime/instrumented_services.go).</summary>
internal sealed class RuntimeMetrics(Meter meter)
{
    private const string Label = "operation_type";

    private readonly MetricFamily<Counter<long>> _calls =
        meter.Counters("kubelet_runtime_operations_total", "Calls to the container runtime.", Label);

    private readonly MetricFamily<Counter<long>> _errors =
        meter.Counters("kubelet_runtime_operations_errors_total", "Failed calls to the container runtime.", Label);

    private readonly MetricFamily<Histogram<double>> _seconds = meter.Histograms(
        "kubelet_runtime_operations_duration_seconds",
        "Time of a call to the container runtime.",
        MetricFamilies.Exponential(0.005, 2.5, 14),
        Label);

    public Histogram<double> Relists { get; } = meter.Histograms(
        "kubelet_pleg_relist_duration_seconds", "Time to list all containers.", MetricFamilies.DefaultBounds)[""];

    public Histogram<double> RelistIntervals { get; } = meter.Histograms(
        "kubelet_pleg_relist_interval_seconds", "Time between two such lists.", MetricFamilies.DefaultBounds)[""];

    public void Count(object? request, TimeSpan took, bool hasFailed)
    {
        string operation = NameOf(request);
        _calls[operation].Add(1);
        _seconds[operation].Record(took);
        if (hasFailed)
        {
            _errors[operation].Add(1);
        }
    }

    private static string NameOf(object? request) => request switch
    {
        VersionRequest => "version",
        StatusRequest => "status",
        RunPodSandboxRequest => "run_podsandbox",
        StopPodSandboxRequest => "stop_podsandbox",
        RemovePodSandboxRequest => "remove_podsandbox",
        ListPodSandboxRequest => "list_podsandbox",
        PodSandboxStatusRequest => "podsandbox_status",
        CreateContainerRequest => "create_container",
        StartContainerRequest => "start_container",
        StopContainerRequest => "stop_container",
        RemoveContainerRequest => "remove_container",
        UpdateContainerResourcesRequest => "update_container",
        ListContainersRequest => "list_containers",
        ContainerStatusRequest => "container_status",
        ListContainerStatsRequest => "list_container_stats",
        ReopenContainerLogRequest => "reopen_container_log",
        ExecRequest => "exec",
        AttachRequest => "attach",
        PortForwardRequest => "port_forward",
        ListImagesRequest => "list_images",
        ImageStatusRequest => "image_status",
        PullImageRequest => "pull_image",
        RemoveImageRequest => "remove_image",
        ImageFsInfoRequest => "image_fs_info",
        _ => "runtime_config",
    };
}
