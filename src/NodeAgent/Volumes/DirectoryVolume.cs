using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// A directory that the built-in provisioner has promised. It is found by the volume's name, so that the node's data
/// may be moved, and is open to every user of a container, as those of kind and minikube are.
/// </summary>
internal sealed class DirectoryVolume(NodeSettings settings) : IVolumeType
{
    private static readonly Lock CreationLock = new();

    /// <summary>Where a node has them.</summary>
    public static string FolderOf(NodeSettings settings) =>
        settings.KeepsFiles ? Path.Combine(settings.DataDirectory, "volumes") : "/simulated";

    public bool Serves(PodVolume volume) => !volume.IsBlock
        && volume.Persistent?.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.ProvisionedByAnnotation)
            == NodeDirectories.Provisioner
        && Path.GetFileName(volume.Persistent.Spec.HostPath?.Path) == volume.Name;

    public Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        // This keeps the node's users out.
        Directory.CreateDirectory(FolderOf(settings), FileModes.ClosedFolder);
        string path = RootOf(volume).Path;
        lock (CreationLock)
        {
            if (!Directory.Exists(path))
            {
                // Create it atomically with its mode: afterwards, containers may change the mode.
                string draft = Directory.CreateDirectory(Path.Combine(FolderOf(settings), ".new")).FullName;
                File.SetUnixFileMode(draft, FileModes.WritableFolder);
                Directory.Move(draft, path);
            }
        }

        return Task.CompletedTask;
    }

    public VolumeRoot RootOf(PodVolume volume) =>
        new(Path.Combine(FolderOf(settings), volume.Name)) { IsReadOnly = volume.IsReadOnly, MayBeRelabelled = true };

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation) => Task.CompletedTask;
}
