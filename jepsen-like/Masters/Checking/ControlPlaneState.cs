using Keelson.Chaos.Kubernetes;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Checking;

/// <summary>A snapshot of what the API and the container runtimes report.</summary>
internal sealed record ControlPlaneState
{
    public IReadOnlyList<Node> Nodes { get; init; } = [];

    public IReadOnlyList<Deployment> Deployments { get; init; } = [];

    public IReadOnlyList<StatefulSet> Sets { get; init; } = [];

    public IReadOnlyList<Pod> Pods { get; init; } = [];

    /// <summary>The containers that run; null where nodes are simulated.</summary>
    public IReadOnlyList<ContainerSpan>? Running { get; init; }

    /// <summary>
    /// Lists where the actual state differs from the desired one. Counts pods, since a status may be wrong.
    /// </summary>
    public IEnumerable<string> FindUnsettled() =>
    [
        .. Nodes.Where(static node => !IsReady(node)).Select(static node => $"node {node.Metadata.Name} is not ready"),
        .. Deployments.SelectMany(deployment => Compare(
            deployment,
            deployment.Spec.Template,
            deployment.Spec.Replicas,
            (deployment.Status.ObservedGeneration, deployment.Status.ReadyReplicas))),
        .. Sets.SelectMany(set => Compare(
            set, set.Spec.Template, set.Spec.Replicas, (set.Status.ObservedGeneration, set.Status.ReadyReplicas))),
        .. Pods.Where(static pod => !IsReady(pod)).Select(static pod =>
            $"pod {pod.Metadata.Name} on '{pod.Spec.NodeName}' is "
            + (pod.Metadata.DeletionTimestamp is null ? $"{pod.Status.Phase} and not ready" : "terminating")),
        .. Running is null ? [] : Compare(Running),
    ];

    public static bool IsReady(Node node) =>
        node.Status.Conditions?.Exists(static condition => condition is { Type: "Ready", Status: "True" }) == true;

    public static bool IsReady(Pod pod) => pod.Metadata.DeletionTimestamp is null
        && pod.Status.Conditions?.Exists(static condition => condition is { Type: "Ready", Status: "True" }) == true;

    private static bool IsOf(Pod pod, PodTemplateSpec template, string label) =>
        pod.Metadata.Labels?.GetValueOrDefault(label) == template.Metadata.Labels![label];

    private IEnumerable<string> Compare(
        KubernetesObject owner, PodTemplateSpec template, int? wanted, (long Generation, int Ready) status)
    {
        Pod[] own = [.. Pods.Where(pod => IsOf(pod, template, "app"))];
        int current = own.Count(pod => IsOf(pod, template, "release"));
        string name = $"{owner.Kind.Name} {owner.Metadata.Name}";
        if (own.Length != wanted || current != wanted)
        {
            yield return $"{name} wants {wanted} pods and has {own.Length}, {current} of them of its last template";
        }
        else if (status.Generation != owner.Metadata.Generation || status.Ready != wanted)
        {
            yield return $"{name} wants {wanted} pods in generation {owner.Metadata.Generation}, and its status has "
                + $"{status.Ready} ready in generation {status.Generation}";
        }
    }

    private IEnumerable<string> Compare(IReadOnlyList<ContainerSpan> running) =>
    [
        .. from pod in Pods
           let count = running.Count(span => Runs(span, pod))
           where count != 1 && IsReady(pod)
           select $"pod {pod.Metadata.Name} is ready, and {pod.Spec.NodeName} runs {count} containers of it",
        .. running.Where(span => !Pods.Any(pod => Runs(span, pod))).Select(static span => $"without a pod: {span}"),
    ];

    private static bool Runs(ContainerSpan container, Pod pod) =>
        container.PodUid == pod.Metadata.Uid && container.Node == pod.Spec.NodeName;
}
