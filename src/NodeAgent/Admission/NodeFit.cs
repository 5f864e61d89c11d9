using Keelson.NodeAgent.Situation;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Admission;

/// <summary>
/// A node's admission rules. The scheduler has the same ones, but static pods and pods with a preset nodeName bypass
/// it, and its view of the node may be stale (kubernetes, pkg/kubelet/lifecycle/predicate.go).
/// </summary>
internal static class NodeFit
{
    private const string System = "linux";

    /// <summary>In this order shortages are reported (scheduler, plugins/noderesources/fit.go).</summary>
    private static readonly string[] CommonResources = ["cpu", "memory", "ephemeral-storage"];

    /// <param name="isStatic">The pod comes from a manifest on the node; taints do not concern it.</param>
    /// <param name="node">The node with its labels, its taints, and what pods can have of it.</param>
    /// <param name="others">The pods that the node has admitted.</param>
    /// <returns>Empty if the node admits the pod. The first rejection is for the pod's status.</returns>
    public static IReadOnlyList<Rejection> Check(Pod pod, bool isStatic, Node node, IReadOnlyCollection<Pod> others) =>
        FindUnsupported(pod, node) is { } unsupported
            ? [unsupported]
            : [.. FindShortages(pod, node, others), .. FindBrokenRules(pod, isStatic, node, others)];

    /// <summary>Why a pod that runs cannot have its new resources; null if it can.</summary>
    /// <param name="pod">With the new resources.</param>
    /// <param name="node">With what pods can have of it.</param>
    /// <param name="others">The pods that the node has admitted.</param>
    public static ResizeDelay? CheckResize(Pod pod, Node node, IReadOnlyCollection<Pod> others)
    {
        foreach (string resource in (string[])["memory", "cpu"])
        {
            long requested = PodAmounts.Of(resource, pod);
            long whole = PodResources.Count(resource, node.Status.Allocatable?.GetValueOrDefault(resource) ?? default);
            if (requested > whole)
            {
                return new ResizeDelay(ResizeDelay.Infeasible, string.Create(
                    CultureInfo.InvariantCulture,
                    $"Node didn't have enough capacity: {resource}, requested: {requested}, capacity: {whole}"));
            }
        }

        return FindShortages(pod, node, others).FirstOrDefault() is { } shortage
            ? new ResizeDelay(ResizeDelay.Deferred, shortage.Message)
            : null;
    }

    private static Rejection? FindUnsupported(Pod pod, Node node) =>
        pod.Metadata.Labels?.TryGetValue(WellKnown.OSLabel, out string? system) == true && system != System
            ? new Rejection(
                "PodOSSelectorNodeLabelDoesNotMatch",
                "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label")
        : pod.Spec.Os is { Name: not System }
            ? new Rejection("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS")
        : pod.Spec.SecurityContext?.SupplementalGroupsPolicy == "Strict"
            && node.Status.Features?.SupplementalGroupsPolicy != true
            ? new Rejection(
                "SupplementalGroupsPolicyNotSupported", "SupplementalGroupsPolicy=Strict is not supported in this node")
        : null;

    private static IEnumerable<Rejection> FindShortages(Pod pod, Node node, IReadOnlyCollection<Pod> others)
    {
        Dictionary<string, Quantity> capacity = node.Status.Allocatable ?? [];
        Dictionary<string, Quantity> requests = PodResources.SumRequests(pod.Spec);
        IEnumerable<string> resources = [
            PodAmounts.Pods,
            .. CommonResources.Where(requests.ContainsKey),
            // Extended resources that the node does not list, such as devices, may be managed elsewhere.
            .. requests.Keys.Except(CommonResources)
                .Where(name => capacity.ContainsKey(name) || !name.Contains('/', StringComparison.Ordinal))
                .Except(pod.Status.ExtendedResourceClaimStatus?.RequestMappings?.Select(
                    static each => each.ResourceName) ?? [])
                .Order(StringComparer.Ordinal),
        ];
        foreach (string resource in resources)
        {
            long requested = PodAmounts.Of(resource, pod);
            long used = others.Sum(other => PodAmounts.Of(resource, other));
            long whole = PodResources.Count(resource, capacity.GetValueOrDefault(resource));
            if (requested > 0 && requested > whole - used)
            {
                yield return new Rejection($"OutOf{resource}", string.Create(
                    CultureInfo.InvariantCulture,
                    $"Node didn't have enough resource: {resource}, requested: {requested}, used: {used}, "
                    + $"capacity: {whole}"))
                {
                    Shortage = new Shortage(resource, requested - (whole - used)),
                    DependsOnNode = resource.Contains('/', StringComparison.Ordinal),
                };
            }
        }
    }

    private static IEnumerable<Rejection> FindBrokenRules(
        Pod pod, bool isStatic, Node node, IReadOnlyCollection<Pod> others)
    {
        if (!new RequiredNodes(pod.Spec).Has(node))
        {
            yield return Broken("NodeAffinity", "node(s) didn't match Pod's node affinity/selector", ofNode: true);
        }

        if (pod.Spec.NodeName != node.Metadata.Name)
        {
            yield return Broken("NodeName", "node(s) didn't match the requested node name");
        }

        IReadOnlyList<HostPort> ports = HostPort.Of(pod.Spec);
        if (ports.Count > 0 && others.SelectMany(static other => HostPort.Of(other.Spec))
            .Any(taken => ports.Any(taken.Conflicts)))
        {
            yield return Broken("NodePorts", "node(s) didn't have free ports for the requested pod ports");
        }

        if (!isStatic && (node.Spec.Taints ?? []).Exists(taint => taint.Effect == "NoExecute"
            && pod.Spec.Tolerations?.Exists(toleration => Tolerations.Tolerates(toleration, taint)) != true))
        {
            yield return Broken(
                "TaintToleration", "node(s) had taints that the pod didn't tolerate", ofNode: true);
        }
    }

    private static Rejection Broken(string rule, string why, bool ofNode = false) =>
        new(rule, $"Predicate {rule} failed: {why}") { DependsOnNode = ofNode };
}
