using System.Text;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Stats;

/// <summary>
/// The page /metrics/resource, which metrics-server reads (kubernetes,
/// pkg/kubelet/metrics/collectors/resource_metrics.go).
/// </summary>
internal static class ResourceMetrics
{
    private static readonly Metric[] OfContainersAndPods =
    [
        new("cpu_usage_seconds_total", "Cumulative CPU time in seconds", static usage => usage.CpuTime.TotalSeconds),
        new("memory_working_set_bytes", "Working set in bytes", static usage => usage.Memory),
        new("swap_usage_bytes", "Swap in use", static usage => usage.Swap),
    ];

    public static string Of(NodeUsage usage)
    {
        var page = new Page(usage.Time);
        MachineUsage machine = usage.Machine;
        double[] ofNode = [machine.CpuTime.TotalSeconds, machine.WorkingSet, machine.UsedSwap];
        foreach ((Metric metric, double whole) in OfContainersAndPods.Zip(ofNode))
        {
            page.Add($"node_{metric.Name}", metric.Help, [("", whole)]);
            page.Add($"pod_{metric.Name}", metric.Help, usage.Pods.Select(pod =>
                ($"{{{LabelsOf(pod.Pod)}}}", pod.Containers.Sum(metric.ValueOf))));
            page.Add($"container_{metric.Name}", metric.Help, OfContainers(usage, (_, one) => metric.ValueOf(one)));
        }

        page.Add("container_start_time_seconds", "Unix time of the start", OfContainers(
            usage, (pod, one) => usage.StartOf(pod, one).ToUnixTimeSeconds()));
        page.Add("container_swap_limit_bytes", "Swap limit in bytes", OfContainers(
            usage, static (_, one) => (double)one.Swap + one.SwapAvailable));
        // Always 0: if a measurement fails, the whole request fails.
        page.Add("resource_scrape_error", "1 if something could not be measured", [("", 0)]);
        return page.ToString();
    }

    // Names of objects have nothing in them that would need an escape.
    private static string LabelsOf(Pod pod) => $"namespace=\"{pod.Metadata.Namespace}\",pod=\"{pod.Metadata.Name}\"";

    private static IEnumerable<(string, double)> OfContainers(NodeUsage usage, Func<Pod, ContainerUsage, double> of) =>
        from pod in usage.Pods
        from container in pod.Containers
        select ($"{{container=\"{container.Name}\",{LabelsOf(pod.Pod)}}}", of(pod.Pod, container));

    private sealed record Metric(string Name, string Help, Func<ContainerUsage, double> ValueOf);

    /// <summary>Prometheus' text format. Each sample has its time, from which metrics-server computes rates.</summary>
    private sealed class Page(DateTimeOffset time)
    {
        private readonly StringBuilder _text = new();
        private readonly long _milliseconds = time.ToUnixTimeMilliseconds();

        public void Add(string name, string help, IEnumerable<(string Labels, double Value)> samples)
        {
            string type = name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
            _text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} {type}\n");
            foreach ((string labels, double value) in samples)
            {
                _text.Append(CultureInfo.InvariantCulture, $"{name}{labels} {value:0.#######} {_milliseconds}\n");
            }
        }

        public override string ToString() => _text.ToString();
    }
}
