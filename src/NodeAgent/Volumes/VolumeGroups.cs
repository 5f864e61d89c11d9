using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes;

/// <summary>Gives a mounted volume to its pod's fsGroup, and tells the pod if files refuse that.</summary>
internal static class VolumeGroups
{
    public static void Apply(AgentContext agent, PodVolume volume, string folder, CancellationToken cancellation)
    {
        if (GroupOwnership.Apply(folder, volume.Pod.Spec.SecurityContext, cancellation) is { } refusal)
        {
            agent.Events.Warning(
                volume.Pod, "", "FailedFsGroup", $"Some files of volume {volume.Name} keep their group: {refusal}");
        }
    }
}
