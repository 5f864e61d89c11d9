using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Inputs;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Volumes;

/// <summary>Volumes that show objects of the API: ConfigMaps, Secrets, tokens and the pod itself.</summary>
internal sealed class ObjectVolume(AgentContext agent) : IVolumeType
{
    private readonly AccountTokens _tokens = new(agent);

    public bool Serves(PodVolume volume) => VolumeFiles.IsWrittenByAgent(volume.Source);

    public async Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        (Pod pod, Volume source, _, PodInputs inputs) = volume;
        IEnumerable<TokenPurpose> purposes = (source.Projected?.Sources ?? [])
            .Select(static projection => projection.ServiceAccountToken)
            .OfType<ServiceAccountTokenProjection>().Select(TokenPurpose.Of);
        inputs = inputs with { Tokens = await _tokens.ReadAsync(pod, purposes, cancellation) };
        IReadOnlyList<VolumeFile> files = VolumeFiles.Of(source, pod, inputs)!;
        var folders = new VolumeFolders(pod.Spec, agent.Allocatable.GetValueOrDefault("memory").Value);
        string path = RootOf(volume).Path;
        if (VolumeFiles.IsKeptInMemory(source))
        {
            folders.MakeSecret(path, volume.IsInUse);
        }
        else
        {
            folders.MakeOnDisk(path);
        }

        AtomicWriter.Write(path, files, (uint?)pod.Spec.SecurityContext?.FsGroup, agent.Time.GetUtcNow());
        if (purposes.Select(purpose => AccountTokens.FindKeyId(inputs.Tokens[purpose])).FirstOrDefault() is { } key)
        {
            agent.TokenKeys[pod.Metadata.Uid] = key;
        }
    }

    public VolumeRoot RootOf(PodVolume volume) =>
        new(volume.Folder.VolumeOf(volume.Name)) { IsReadOnly = true, MayBeRelabelled = true };

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation)
    {
        agent.TokenKeys.TryRemove(folder.Uid, out _);
        return Task.CompletedTask;
    }
}
