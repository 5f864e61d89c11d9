using Keelson.Controllers.History;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.DaemonSets;

/// <summary>The pods of a DaemonSet's present template (kubernetes, pkg/controller/daemon/util).</summary>
/// <param name="hash">The hash of the set's latest revision.</param>
internal sealed class DaemonPods(DaemonSet set, string hash)
{
    private const string GenerationLabel = "pod-template-generation";
    private const string NameField = "metadata.name";

    private readonly string? _generation =
        set.Metadata.Annotations?.GetValueOrDefault("deprecated.daemonset.template.generation");

    /// <summary>The template's tolerations, plus those that keep a daemon on an unhealthy node.</summary>
    public static List<Toleration> TolerationsOf(PodSpec spec)
    {
        List<Toleration> all = [.. spec.Tolerations ?? []];
        Tolerate(all, "NoExecute", ["not-ready", "unreachable"]);
        Tolerate(all, "NoSchedule", ["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"]);
        Tolerate(all, "NoSchedule", spec.HostNetwork ? ["network-unavailable"] : []);
        return all;
    }

    /// <summary>The node that a pod is on, or is meant for; empty if it does not say.</summary>
    public static string NodeOf(Pod pod) => pod.Spec.NodeName.Length > 0
        ? pod.Spec.NodeName
        : (pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [])
            .SelectMany(static term => term.MatchFields ?? [])
            .FirstOrDefault(static field => field is { Key: NameField, Operator: "In" })?.Values is [var name]
            ? name
            : "";

    /// <summary>The generation of the template that a pod was made from; 0 if it does not say.</summary>
    public static long GenerationOf(Pod pod) => long.TryParse(
        pod.Metadata.Labels?.GetValueOrDefault(GenerationLabel), CultureInfo.InvariantCulture, out long number)
        ? number
        : 0;

    public bool IsUpdated(Pod pod) => pod.Metadata.Labels is { } labels
        && (labels.GetValueOrDefault(ControllerRevisions.PodLabel) == hash
            || (_generation is not null && labels.GetValueOrDefault(GenerationLabel) == _generation));

    /// <summary>The scheduler binds the pod, so that it waits for resources and preempts like any other pod.</summary>
    public Pod For(string node)
    {
        Pod pod = PodsToCreate.Of(set, set.Spec.Template);
        (pod.Metadata.Labels ??= [])[ControllerRevisions.PodLabel] = hash;
        if (_generation is not null)
        {
            pod.Metadata.Labels[GenerationLabel] = _generation;
        }

        pod.Spec.Tolerations = TolerationsOf(pod.Spec);
        var name = new NodeSelectorRequirement { Key = NameField, Operator = "In", Values = [node] };
        NodeAffinity affinity = (pod.Spec.Affinity ??= new Affinity()).NodeAffinity ??= new NodeAffinity();
        affinity.RequiredDuringSchedulingIgnoredDuringExecution =
            new NodeSelector { NodeSelectorTerms = [new NodeSelectorTerm { MatchFields = [name] }] };
        return pod;
    }

    private static void Tolerate(List<Toleration> all, string effect, string[] keys)
    {
        foreach (string key in keys.Select(static trouble => $"node.kubernetes.io/{trouble}"))
        {
            var endless = new Toleration { Key = key, Operator = "Exists", Effect = effect };
            int index = all.FindIndex(
                toleration => toleration.Key == key && toleration.Operator == "Exists" && toleration.Effect == effect);
            if (index < 0)
            {
                all.Add(endless);
            }
            else
            {
                all[index] = endless;
            }
        }
    }
}
