using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// A share of an NFS server, in a pod's spec or in a persistent volume, mounted by the machine's mount.nfs. Its files
/// keep their group (kubernetes, pkg/volume/nfs/nfs.go).
/// </summary>
internal sealed class NfsVolume(AgentContext agent) : IVolumeType
{
    private const string Type = "kubernetes.io~nfs";

    public bool Serves(PodVolume volume) => SourceOf(volume) is not null && !volume.IsBlock;

    public async Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        string target = volume.MountPathIn(Type);
        if (MountPoints.IsListed(target))
        {
            return;
        }

        Directory.CreateDirectory(target);
        string[] options = [.. volume.MountOptions, .. IsReadOnly(volume) ? ["ro"] : Array.Empty<string>()];
        var share = CommandArgument.Of(ShareOf(SourceOf(volume)!));
        await new Mounter(agent.Time).MountAsync(FileSystemType.Of("nfs"), share, target, options, cancellation);
    }

    public VolumeRoot RootOf(PodVolume volume) => new(volume.MountPathIn(Type)) { IsReadOnly = IsReadOnly(volume) };

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation)
    {
        Array.ForEach(folder.VolumesOf(Type), MountPoints.RemoveMountPoint);
        return Task.CompletedTask;
    }

    /// <summary>The colons of an IPv6 address must not be taken for the one before the path.</summary>
    internal static string ShareOf(NFSVolumeSource source) =>
        $"{HostName.Of(source.Server.Trim('[', ']')).ToAuthority()}:{source.Path}";

    private static NFSVolumeSource? SourceOf(PodVolume volume) => volume.Source.Nfs ?? volume.Persistent?.Spec.Nfs;

    private static bool IsReadOnly(PodVolume volume) => volume.IsReadOnly || SourceOf(volume)!.ReadOnly;
}
