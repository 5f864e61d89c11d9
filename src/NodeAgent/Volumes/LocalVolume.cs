using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>A folder or a disk of one node (kubernetes, pkg/volume/local/local.go).</summary>
internal sealed class LocalVolume(AgentContext agent) : IVolumeType
{
    public const string Type = "kubernetes.io~local-volume";

    public bool Serves(PodVolume volume) => volume.Persistent?.Spec.Local is not null;

    public async Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        LocalVolumeSource source = volume.Persistent!.Spec.Local!;
        MachinePath path = PathOf(volume);
        FileType found = NativeFiles.TypeOf(path.Text)
            ?? throw new ConfigException($"path \"{source.Path}\" does not exist");
        if (found != FileType.BlockDevice && (volume.IsBlock || found != FileType.Folder))
        {
            string wanted = volume.IsBlock ? "a block device" : "a directory or a block device";
            throw new ConfigException($"path \"{source.Path}\" is not {wanted}");
        }

        if (volume.IsBlock)
        {
            return;
        }

        string target = volume.MountPathIn(Type);
        if (!NativeFiles.IsMounted(target) && !NativeFiles.AreSame(path.Text, target))
        {
            Directory.CreateDirectory(target);
            var mounter = new Mounter(agent.Time);
            await (found == FileType.Folder
                ? mounter.BindAsync(path, target, volume.MountOptions, cancellation)
                : mounter.MountDiskAsync(source, target, volume, cancellation));
            if (found == FileType.Folder && !volume.IsBidirectional)
            {
                NativeFiles.StopPropagationToSource(target);
            }
        }

        ApplyFsGroup(volume, target, cancellation);
    }

    public VolumeRoot RootOf(PodVolume volume) =>
        new(volume.IsBlock ? PathOf(volume).Text : volume.MountPathIn(Type))
        {
            MayBeRelabelled = true,
        };

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation)
    {
        Array.ForEach(folder.VolumesOf(Type), MountPoints.RemoveMountPoint);
        return Task.CompletedTask;
    }

    private static MachinePath PathOf(PodVolume volume) => MachinePath.Of(volume.Persistent!.Spec.Local!.Path);

    /// <summary>Files that containers have in use keep their group.</summary>
    private void ApplyFsGroup(PodVolume volume, string target, CancellationToken cancellation)
    {
        PodSecurityContext? security = volume.Pod.Spec.SecurityContext;
        if (security?.FsGroup is not { } group || volume.IsInUse || volume.IsReadOnly
            || volume.MountOptions.Contains("ro"))
        {
            return;
        }

        // Without the mode check, pods that start together would each leave this to the others.
        if (!volume.Folder.Shares(volume.Name) || !File.GetUnixFileMode(target).HasFlag(UnixFileMode.SetGroup))
        {
            VolumeGroups.Apply(agent, volume, target, cancellation);
        }
        else if (NativeFiles.GroupOf(target) is { } found && found != group)
        {
            agent.Events.Warning(volume.Pod, "", "AlreadyMountedVolume", $"The requested fsGroup is {group}, but the "
                + $"volume {volume.Name} has GID {found}. The volume may not be shareable.");
        }
    }
}
