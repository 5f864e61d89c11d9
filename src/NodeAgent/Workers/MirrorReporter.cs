using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Situation;
using Keelson.Objects.MetaV1;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Shows a static pod at the API server by a mirror: a pod that can be seen there, but not changed (kubernetes,
/// pkg/kubelet/pod/mirror_client.go).
/// </summary>
/// <param name="agent">What the node's workers share.</param>
/// <param name="manifest">The pod's file; empty if it is gone.</param>
internal sealed class MirrorReporter(AgentContext agent, string manifest = "") : IPodReporter
{
    private const int Forbidden = 403;

    /// <summary>The static pod runs on whatever happens to its mirror.</summary>
    public async Task<Pod?> ReportAsync(Pod pod, PodStatus status, CancellationToken cancellation)
    {
        Pod? mirror = await FindAsync(pod, cancellation);
        if (pod.Status.StartTime is null && mirror is not null && IsGood(mirror, pod) && GoesOn(mirror.Status, status))
        {
            // The mirror has what an earlier agent found, such as the verdicts of probes. The next plan begins there.
            return new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = mirror.Status };
        }

        agent.Events.RecordChanges(pod, status);
        if (mirror is not null && !IsGood(mirror, pod))
        {
            await DeleteAsync(agent.Client, mirror, cancellation);
            mirror = null;
        }

        mirror ??= await CreateAsync(pod, cancellation);
        // Keep the mirror's status fields that only the API server sets.
        PodStatus next = status.Clone();
        next.QosClass = mirror.Status.QosClass;
        if (!mirror.Status.DeepEquals(next))
        {
            await agent.Client.UpdateStatusAsync(
                new Pod { Metadata = mirror.Metadata, Spec = mirror.Spec, Status = next }, cancellation);
        }

        return new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = status };
    }

    /// <summary>The next version of the pod does not wait for a master, so the mirror may be deleted later.</summary>
    public async Task EndAsync(Pod pod, CancellationToken cancellation)
    {
        if (agent.IsOffline())
        {
            agent.EndedStaticPods.TryAdd(ObjectKey.Of(pod), pod);
            return;
        }

        Pod? mirror = await FindAsync(pod, cancellation);
        if (mirror is not null && StaticPodAnnotations.MirrorOf(mirror) == pod.Metadata.Uid)
        {
            await DeleteAsync(agent.Client, mirror, cancellation);
        }
    }

    public static async Task DeleteAsync(ApiClient client, Pod mirror, CancellationToken cancellation)
    {
        var options = new DeleteOptions
        {
            GracePeriodSeconds = 0,
            Preconditions = new Preconditions { Uid = mirror.Metadata.Uid },
        };
        try
        {
            await client.DeleteAsync(mirror, options, cancellation);
        }
        catch (ApiException exception) when (exception.IsConflict || exception.IsNotFound)
        {
            // The mirror pod is gone already, or another pod has its name.
        }
    }

    /// <summary>
    /// Treats Forbidden as not found: a node may read only its own pods, and a missing pod is not one.
    /// </summary>
    private async Task<Pod?> FindAsync(Pod pod, CancellationToken cancellation)
    {
        try
        {
            return await agent.Client.FindAsync<Pod>(pod.Metadata.Namespace, pod.Metadata.Name, cancellation);
        }
        catch (ApiException exception) when (exception.Code == Forbidden)
        {
            return null;
        }
    }

    private static bool IsGood(Pod mirror, Pod pod) =>
        mirror.Metadata.DeletionTimestamp is null && StaticPodAnnotations.MirrorOf(mirror) == pod.Metadata.Uid;

    /// <summary>Whether a container that an earlier agent has reported still runs.</summary>
    private static bool GoesOn(PodStatus earlier, PodStatus status) => earlier.StartTime is not null
        && ContainerRules.StatusesIn(status).Any(container => container.State.Running is not null
            && ContainerRules.StatusOf(earlier, container.Name)?.ContainerID == container.ContainerID);

    private async Task<Pod> CreateAsync(Pod pod, CancellationToken cancellation)
    {
        try
        {
            return await agent.Client.CreateAsync(await NewAsync(pod, cancellation), cancellation);
        }
        catch (ApiException exception)
        {
            throw new IOException($"the API server refuses the pod of {manifest}: {exception.Message}", exception);
        }
    }

    private async Task<Pod> NewAsync(Pod pod, CancellationToken cancellation)
    {
        Node owner = await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation);
        Pod mirror = pod.Clone();
        mirror.Metadata.Uid = "";
        mirror.Metadata.Annotations![WellKnown.MirrorAnnotation] = pod.Metadata.Uid;
        mirror.Metadata.OwnerReferences =
        [
            new OwnerReference
            {
                ApiVersion = "v1",
                Kind = "Node",
                Name = owner.Metadata.Name,
                Uid = owner.Metadata.Uid,
                Controller = true,
            },
        ];
        return mirror;
    }
}
