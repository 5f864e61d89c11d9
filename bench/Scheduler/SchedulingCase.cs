using System.Text;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scheduler;

/// <summary>A workload after those of upstream's benchmark (kubernetes, test/integration/scheduler_perf).</summary>
/// <param name="Rules">Fields of the pods' spec, as JSON.</param>
/// <param name="AllowsZones">Judges the number of pods in each zone.</param>
internal sealed record SchedulingCase(string Name, string Rules, Func<int[], bool>? AllowsZones = null)
{
    private const int Zones = 3;

    /// <summary>As many as the CPU of a small node has room for.</summary>
    private const int PodsPerNodeMax = 40;

    private const string Zone = "topology.kubernetes.io/zone";
    private const string Host = "kubernetes.io/hostname";
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
    private const string Blue = """ "labelSelector": {"matchLabels": {"color": "blue"}} """;

    public static readonly SchedulingCase[] All =
    [
        new("basic", ""),
        new("service", "") { HasService = true },
        new("node-affinity", $$"""
            "affinity": {"nodeAffinity": {"{{Required}}": {"nodeSelectorTerms": [
                {"matchExpressions": [{"key": "{{Zone}}", "operator": "In", "values": ["zone-0", "zone-1"]}]}]} } },
            """, static zones => zones[2] == 0),
        new("spread", $$"""
            "topologySpreadConstraints": [
                {"maxSkew": 5, "topologyKey": "{{Zone}}", "whenUnsatisfiable": "DoNotSchedule", {{Blue}} }],
            """, static zones => zones.Max() - zones.Min() <= 5),
        new("pod-affinity", $$"""
            "affinity": {"podAffinity": {"{{Required}}": [{"topologyKey": "{{Zone}}", {{Blue}} }]} },
            """, static zones => zones.Max() == zones.Sum()),
        new("anti-affinity", $$"""
            "affinity": {"podAntiAffinity": {"{{Required}}": [{"topologyKey": "{{Host}}", {{Blue}} }]} },
            """) { NeedsOwnNodes = true },
    ];

    public static Service Service => Read<Service>("""
        {"metadata": {"namespace": "default", "name": "blue"},
         "spec": {"selector": {"color": "blue"}, "ports": [{"port": 80}]}}
        """);

    /// <summary>The pods of a Service are spread by default, like those of a Deployment.</summary>
    public bool HasService { get; private init; }

    public bool NeedsOwnNodes { get; private init; }

    /// <summary>Nodes in the last zone are larger, so the scores alone would break each workload's rule.</summary>
    public static Node NodeOf(int number) => Read<Node>($$"""
        {"metadata": {"name": "{{number}}",
            "labels": {"{{Host}}": "{{number}}", "{{Zone}}": "zone-{{number % Zones}}"} },
         "status": {"capacity": {
            "cpu": "{{4 * SizeOf(number)}}", "memory": "{{32 * SizeOf(number)}}Gi", "pods": "110"} } }
        """);

    public Pod PodOf(int number) => Read<Pod>($$"""
        {"metadata": {"namespace": "default", "name": "pod-{{number}}", "labels": {"color": "blue"} },
         "spec": { {{Rules}} "containers": [{"name": "pause", "image": "pause:3.10",
            "resources": {"requests": {"cpu": "100m", "memory": "500Mi"} } }]} }
        """);

    /// <param name="nodes">The number of each pod's node.</param>
    public void Check(IReadOnlyCollection<int> nodes)
    {
        int[] zones = [.. Enumerable.Range(0, Zones).Select(zone => nodes.Count(node => node % Zones == zone))];
        int overfull = nodes.CountBy(static node => node)
            .Count(node => node.Value > (NeedsOwnNodes ? 1 : PodsPerNodeMax * SizeOf(node.Key)));
        if (overfull > 0 || AllowsZones?.Invoke(zones) == false)
        {
            throw new IOException(
                $"wrong placements: the zones have {string.Join(", ", zones)} pods, and {overfull} nodes too many");
        }
    }

    private static int SizeOf(int node) => node % Zones == Zones - 1 ? 2 : 1;

    private static T Read<T>(string json)
        where T : KubernetesObject, IDescribedKind => (T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes(json));
}
