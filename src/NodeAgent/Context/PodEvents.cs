using Keelson.Client.Events;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Context;

/// <summary>Writes events about pods, in the words of the kubelet (kubernetes, pkg/kubelet/events/event.go).</summary>
/// <param name="onlyWarnings">Simulated nodes record no Normal events.</param>
internal sealed class PodEvents(EventRecorder recorder, bool onlyWarnings)
{
    public void Normal(Pod pod, string container, string reason, string message)
    {
        if (!onlyWarnings)
        {
            recorder.Record(EventRecorder.ReferenceTo(pod, PathOf(pod.Spec, container)), "Normal", reason, message);
        }
    }

    /// <param name="container">The container's name; empty for the whole pod.</param>
    /// <param name="reason">For programs.</param>
    /// <param name="message">For people.</param>
    public void Warning(Pod pod, string container, string reason, string message) =>
        recorder.Record(EventRecorder.ReferenceTo(pod, PathOf(pod.Spec, container)), "Warning", reason, message);

    /// <summary>About the node, whose uid in events is its name.</summary>
    public void OfNode(string node, string reason, string message) => recorder.Record(
        new ObjectReference { Kind = "Node", ApiVersion = "v1", Name = node, Uid = node }, "Warning", reason, message);

    /// <summary>About a pod and the claim of one of its volumes alike.</summary>
    public void OfClaim(Pod pod, PersistentVolumeClaim claim, string type, string reason, string message)
    {
        recorder.Record(EventRecorder.ReferenceTo(pod), type, reason, message);
        recorder.Record(EventRecorder.ReferenceTo(claim), type, reason, message);
    }

    /// <summary>Records events for status changes that have had none: a missed deadline, and backoffs.</summary>
    public void RecordChanges(Pod pod, PodStatus after)
    {
        if (after.Reason == PodTermination.Expired.Reason && after.Reason != pod.Status.Reason)
        {
            Normal(pod, "", after.Reason, after.Message);
        }

        RecordBackoffs(pod, after);
    }

    /// <summary>All containers of a pod have their new resources.</summary>
    public void Resized(Pod pod) =>
        Normal(pod, "", "ResizeCompleted", $"Pod resize completed: {ResizeText.Of(pod.Spec)}");

    private void RecordBackoffs(Pod pod, PodStatus after)
    {
        foreach (ContainerStatus status in ContainerRules.StatusesIn(after))
        {
            ContainerStatus? before = ContainerRules.StatusOf(pod.Status, status.Name);
            string reason = status.State.Waiting?.Reason ?? "";
            if (reason == before?.State.Waiting?.Reason)
            {
                continue;
            }

            if (reason == "CrashLoopBackOff")
            {
                string message = $"Back-off restarting failed container {status.Name} in pod {PodIdentity.Of(pod)}";
                Warning(pod, status.Name, "BackOff", message);
            }
            else if (reason == "ImagePullBackOff")
            {
                string image = ContainerConfigs.Find(pod.Spec, status.Name).Image;
                Normal(pod, status.Name, "BackOff", $"Back-off pulling image \"{image}\"");
                Warning(pod, status.Name, "Failed", $"Error: {reason}");
            }
        }
    }

    private static string PathOf(PodSpec spec, string container) =>
        container.Length == 0 ? ""
        : spec.InitContainers?.Exists(candidate => candidate.Name == container) == true
            ? $"spec.initContainers{{{container}}}"
        : spec.EphemeralContainers?.Exists(candidate => candidate.Name == container) == true
            ? $"spec.ephemeralContainers{{{container}}}"
        : $"spec.containers{{{container}}}";
}
