namespace Keelson.NodeAgent.Admission;

/// <summary>Resources of pods and nodes as numbers, as upstream compares them.</summary>
internal static class PodAmounts
{
    public const string Pods = "pods";

    /// <summary>A pod's request for one resource; always 1 for the resource "pods".</summary>
    public static long Of(string resource, Pod pod) =>
        resource == Pods ? 1
        : PodResources.Count(resource, PodResources.SumRequests(pod.Spec).GetValueOrDefault(resource));
}
