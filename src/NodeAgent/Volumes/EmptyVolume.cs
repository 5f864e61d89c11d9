using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Volumes;

/// <summary>An emptyDir, which ends with the pod's folder.</summary>
internal sealed class EmptyVolume(AgentContext agent) : IVolumeType
{
    public bool Serves(PodVolume volume) => volume.Source.EmptyDir is not null;

    public Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        new VolumeFolders(volume.Pod.Spec, agent.Allocatable.GetValueOrDefault("memory").Value)
            .MakeEmpty(RootOf(volume).Path, volume.Source.EmptyDir!);
        return Task.CompletedTask;
    }

    public VolumeRoot RootOf(PodVolume volume) => new(volume.Folder.VolumeOf(volume.Name)) { MayBeRelabelled = true };

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation) => Task.CompletedTask;
}
