using Keelson.NodeAgent.Checks;
using Keelson.NodeAgent.Situation;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Checks;

/// <summary>
/// Compares what the API says of a node's pods with what runs there. The API always follows with a delay, so only a
/// difference that lasts is a fault.
/// </summary>
internal static class PodTruth
{
    /// <summary>A container is down again after several restarts, and that is not marked as intended.</summary>
    public static bool KeepsCrashing(Pod pod) =>
        pod.Metadata.DeletionTimestamp is null && pod.Status.Phase is "Pending" or "Running"
        && !Intention.IsMarked(pod.Metadata)
        && (pod.Status.InitContainerStatuses ?? []).Concat(pod.Status.ContainerStatuses ?? []).Any(static each =>
            each is { RestartCount: > 1, State: { Waiting: not null } or { Terminated.ExitCode: not 0 } });

    /// <param name="shown">The API's pods of the node.</param>
    public static PodDifference[] Compare(IReadOnlyList<Pod> shown, IReadOnlyList<RunningPod> running)
    {
        ILookup<string, RunningPod> real = running.ToLookup(static pod => pod.Uid);
        HashSet<string> known = [.. shown.Select(UidOf)];
        return
        [
            .. from pod in shown
               where pod.Metadata.DeletionTimestamp is null && pod.Status.Phase is not ("Succeeded" or "Failed")
               let text = Describe(pod, real[UidOf(pod)].FirstOrDefault())
               where text is not null
               select new PodDifference($"{pod.Metadata.Namespace}/{pod.Metadata.Name}", text, IsUnknown: false),
            .. from pod in running
               where pod.Containers.Count > 0 && !known.Contains(pod.Uid)
               select new PodDifference(pod.Name, "runs, but the API does not have it", IsUnknown: true),
        ];
    }

    private static string UidOf(Pod pod) => StaticPodAnnotations.MirrorOf(pod) ?? pod.Metadata.Uid;

    private static string? Describe(Pod pod, RunningPod? real)
    {
        ContainerStatus[] claimed =
            [.. (pod.Status.ContainerStatuses ?? []).Where(static status => status.State.Running is not null)];
        IReadOnlyList<RunningContainer> containers = real?.Containers ?? [];
        bool Runs(ContainerStatus status) =>
            containers.Any(each => status.ContainerID.EndsWith($"://{each.Id}", StringComparison.Ordinal));
        if (Array.Find(claimed, status => !Runs(status)) is { } ended)
        {
            return $"is shown with the running container {ended.ContainerID}, which does not run";
        }

        // A node reports a pod only after it has pulled all its images, and has run the hooks of its start.
        List<Container> wanted = pod.Spec.Containers ?? [];
        if (claimed.Length < wanted.Count && wanted.TrueForAll(
            container => container.Lifecycle?.PostStart is null && containers.Any(each => each.Name == container.Name)))
        {
            return "runs, but is shown as waiting";
        }

        string address = pod.Spec.HostNetwork ? "" : pod.Status.PodIP;
        return claimed.Length > 0 && address.Length > 0 && !real!.Addresses.Contains(address)
            ? $"is shown with the address {address}, but has {real.Addresses.FirstOrDefault("none")}"
            : null;
    }
}

/// <param name="Pod">With its namespace.</param>
/// <param name="Text">A sentence without its subject, which is the pod.</param>
/// <param name="IsUnknown">The API does not have the pod, as for a while after a forced deletion.</param>
internal sealed record PodDifference(string Pod, string Text, bool IsUnknown);
