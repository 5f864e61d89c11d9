using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// A directory that the built-in provisioner has promised. It is found by the volume's name, so that the node's data
/// may be moved, and is open to every user of a container, as those of kind and minikube are. It is created once: a
/// database must never start on an empty directory because its own has vanished.
/// </summary>
internal sealed class DirectoryVolume(AgentContext agent) : IVolumeType
{
    private static readonly Lock CreationLock = new();

    /// <summary>Where a node keeps its directory volumes.</summary>
    public static string FolderOf(NodeSettings settings) =>
        settings.KeepsFiles ? Path.Combine(settings.DataDirectory, "volumes") : "/simulated";

    /// <summary>After a restore into a new data directory, the data is still where the volume says.</summary>
    public static string PathOf(NodeSettings settings, string name, string recorded)
    {
        string own = PathSegment.Of(name).In(FolderOf(settings));
        return !Directory.Exists(own) && Directory.Exists(recorded) ? recorded : own;
    }

    public static bool IsProvisionedName(string name) =>
        name.Split('-', 2) is [_, var uid] && Guid.TryParse(uid, out Guid id) && name == $"pvc-{id}";

    public bool Serves(PodVolume volume) => !volume.IsBlock
        && volume.Persistent?.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.ProvisionedByAnnotation)
            == NodeDirectories.Provisioner
        && Path.GetFileName(RecordedPathOf(volume)) == volume.Name;

    public async Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        new ReleasedDirectories(FolderOf(agent.Settings)).Return(volume.Name);
        VolumeRoot root = RootOf(volume);
        bool isRecorded = volume.Persistent!.Metadata.Annotations!.ContainsKey(NodeDirectories.CreatedAnnotation);
        if (!isRecorded && !Directory.Exists(root.Path) && !await HasExistedAsync(volume, cancellation))
        {
            Create(root);
        }

        agent.Directories[volume.Folder.MarkOf(volume.Name)] =
            ($"{volume.Pod.Metadata.Namespace}/{volume.ClaimName}", root.Path);
        if (!Directory.Exists(root.Path))
        {
            CreateFolder();
            throw new ConfigException(root.ErrorIfMissing!);
        }

        if (!isRecorded)
        {
            await ReportAsync(volume, cancellation);
        }

        ShowInPodFolder(volume, root.Path);
    }

    public VolumeRoot RootOf(PodVolume volume)
    {
        string path = PathOf(agent.Settings, volume.Name, RecordedPathOf(volume));
        return new VolumeRoot(path)
        {
            MayBeRelabelled = true,
            ErrorIfMissing = $"the directory {path} of claim {volume.ClaimName} has vanished from node "
                + $"{agent.NodeName}: put its data back, or start empty with `mkdir -p -m 777 {path}`",
        };
    }

    /// <summary><see cref="LocalVolume"/> removes the mounts in its folder.</summary>
    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation) => Task.CompletedTask;

    private static string RecordedPathOf(PodVolume volume) =>
        volume.Persistent!.Spec.Local?.Path ?? volume.Persistent.Spec.HostPath?.Path ?? "";

    private static string KeyOf(PodVolume volume) => NodeDirectories.CreationPrefix + volume.Name;

    /// <summary>Backup tools such as Velero read a volume at pods/UID/volumes/*/NAME.</summary>
    private static void ShowInPodFolder(PodVolume volume, string path)
    {
        string target = volume.MountPathIn(LocalVolume.Type);
        if (volume.Persistent!.Spec.Local is not null && Environment.IsPrivilegedProcess
            && !NativeFiles.AreSame(path, target))
        {
            MountPoints.RemoveMountPoint(target);
            Directory.CreateDirectory(target);
            NativeFiles.MountBind(path, target);
            NativeFiles.StopPropagationToSource(target);
        }
    }

    private async Task<bool> HasExistedAsync(PodVolume volume, CancellationToken cancellation) =>
        ContainerRules.HasRun(volume.Pod)
        || (await agent.Node.ReadAsync(cancellation)).Metadata.Annotations?.ContainsKey(KeyOf(volume)) == true
        || (volume.Persistent!.Spec.HostPath is not null && await WasUsedUnrecordedAsync(volume, cancellation));

    /// <summary>
    /// Earlier releases made hostPath volumes and recorded nothing. One has had another user if it was provisioned for
    /// a pod before this pod existed, or if a pod with its claim has run here since it was provisioned.
    /// </summary>
    private async Task<bool> WasUsedUnrecordedAsync(PodVolume volume, CancellationToken cancellation)
    {
        DateTimeOffset? provisioned = volume.Persistent!.Metadata.CreationTimestamp;
        if (volume.Claim!.Metadata.Annotations?.ContainsKey(VolumeMatching.SelectedNodeAnnotation) == true
            && provisioned < volume.Pod.Metadata.CreationTimestamp)
        {
            return true;
        }

        ObjectList<Pod> pods = await agent.Client.ListAsync<Pod>(
            volume.Pod.Metadata.Namespace, new() { FieldSelector = $"spec.nodeName={agent.NodeName}" }, cancellation);
        return pods.Items.Any(pod => ContainerRules.HasRun(pod) && pod.Status.StartTime >= provisioned
            && (pod.Spec.Volumes ?? []).Exists(source => source.PersistentVolumeClaim?.ClaimName == volume.ClaimName));
    }

    /// <summary>The folder's mode keeps the node's users out, also of a volume that a person puts back.</summary>
    private string CreateFolder() =>
        Directory.CreateDirectory(FolderOf(agent.Settings), FileModes.ClosedFolder).FullName;

    private void Create(VolumeRoot root)
    {
        lock (CreationLock)
        {
            if (Directory.Exists(root.Path))
            {
                return;
            }

            // Create the directory atomically with its mode: afterwards, containers may change the mode.
            string draft = Directory.CreateDirectory(Path.Combine(CreateFolder(), ".new")).FullName;
            File.SetUnixFileMode(draft, FileModes.WritableFolder);
            Directory.Move(draft, root.Path);
        }
    }

    /// <summary>A new pod waits for the report. One that has run restarts also offline, or with a full store.</summary>
    private async Task ReportAsync(PodVolume volume, CancellationToken cancellation)
    {
        try
        {
            await agent.Node.AnnotateAsync(KeyOf(volume), NodeDirectories.Done, cancellation);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception) && ContainerRules.HasRun(volume.Pod))
        {
            agent.Logger.NodeReportFailed(agent.NodeName, exception.Message);
        }
    }
}
