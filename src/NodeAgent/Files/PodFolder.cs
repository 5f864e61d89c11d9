using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Files;

/// <summary>Where the agent keeps the files of a pod.</summary>
/// <remarks>
/// <code>
/// pods/UID/volumes/NAME                 contents of a volume
/// pods/UID/volumes/TYPE/NAME            where a volume is mounted that outlives the pod; TYPE has a tilde
/// pods/UID/claims/NAME                  an empty file for each persistent volume that the pod has
/// pods/UID/parts/NAME-CONTAINER-INDEX   the bind mount for a volume mount with subPath
/// pods/UID/containers/NAME-ATTEMPT      a container's termination message
/// pods/UID/interrupted/ID               an empty file for a container whose work a shutdown has cut short
/// pods/UID/hosts                        /etc/hosts of the containers
/// pods/UID/users                        the first of the node's users that its user namespace has
/// </code>
/// </remarks>
internal sealed class PodFolder(string data, string uid)
{
    /// <summary>The node's folder.</summary>
    public string Data => data;

    public string Uid => uid;

    /// <summary>UIDs are UUIDs, or for static pods 32 hexadecimal digits. Other folders are somebody else's.</summary>
    public bool IsNamedAsPod => Guid.TryParse(uid, out _);

    public string Root { get; } = PathSegment.Of(uid).In(Path.Combine(data, "pods"));

    public string Hosts => Path.Combine(Root, "hosts");

    public string Users => Path.Combine(Root, "users");

    /// <summary>Has the devices that the pod holds.</summary>
    public string Devices => Path.Combine(Root, "devices.json");

    public static IEnumerable<PodFolder> All(string data) => Path.Combine(data, "pods") is var pods
        && Directory.Exists(pods)
            ? Directory.GetDirectories(pods).Select(path => new PodFolder(data, Path.GetFileName(path))) : [];

    /// <summary>
    /// Volumes are open to any user in a container, so this folder's mode keeps the host's users out.
    /// </summary>
    public void Create()
    {
        Directory.CreateDirectory(Root);
        File.SetUnixFileMode(Root, FileModes.ClosedFolder);
    }

    public string VolumeOf(string name) => EntryOf("volumes", name);

    /// <summary>The volumes of a type that were mounted, or were about to be.</summary>
    public string[] VolumesOf(string type) => EntriesOf(VolumeOf(type));

    public string MarkOf(string persistentVolume) => EntryOf("claims", persistentVolume);

    /// <summary>Another pod of the node has the persistent volume, or is about to get it.</summary>
    public bool Shares(string persistentVolume) =>
        All(data).Any(folder => folder.Uid != uid && File.Exists(folder.MarkOf(persistentVolume)));

    public string SubPathOf(string volume, string container, int index) =>
        EntryOf("parts", string.Create(CultureInfo.InvariantCulture, $"{volume}-{container}-{index}"));

    public string MessageOf(string container, int attempt) =>
        EntryOf("containers", string.Create(CultureInfo.InvariantCulture, $"{container}-{attempt}"));

    public string InterruptionOf(string containerId) => EntryOf("interrupted", containerId);

    /// <summary>Removes everything, but nothing that is only mounted there.</summary>
    public void Remove() => MountPoints.RemoveTree(Root);

    /// <summary>Removes the subPath mounts, which keep their volumes busy.</summary>
    public void RemoveSubPaths() => MountPoints.RemoveTree(Path.Combine(Root, "parts"));

    /// <summary>Removes the volumes, and keeps the containers' termination messages.</summary>
    public void RemoveVolumes()
    {
        RemoveSubPaths();
        MountPoints.RemoveTree(Path.Combine(Root, "volumes"));
    }

    public void RemoveMarks() => MountPoints.RemoveTree(Path.Combine(Root, "claims"));

    private static string[] EntriesOf(string folder)
    {
        try
        {
            return Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder) : [];
        }
        catch (DirectoryNotFoundException)
        {
            // The pod's worker has just removed the folder.
            return [];
        }
    }

    private string EntryOf(string folder, string name) => PathSegment.Of(name).In(Path.Combine(Root, folder));
}
