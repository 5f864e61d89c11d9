namespace Keelson.NodeAgent.Volumes;

/// <summary>Where the agent keeps the files of a pod.</summary>
/// <remarks>
/// <code>
/// pods/UID/volumes/NAME                 contents of a volume
/// pods/UID/parts/NAME-CONTAINER-INDEX   a part of a volume, for a mount with subPath
/// pods/UID/containers/NAME-ATTEMPT      what a container writes as its last word
/// pods/UID/hosts                        /etc/hosts of the containers
/// pods/UID/users                        the first of the node's users that its user namespace has
/// </code>
/// </remarks>
internal sealed class PodFolder(string data, string uid)
{
    public string Uid => uid;

    public string Root { get; } = Path.Combine(data, "pods", uid);

    public string Hosts => Path.Combine(Root, "hosts");

    public string Users => Path.Combine(Root, "users");

    public static IEnumerable<PodFolder> All(string data) => Path.Combine(data, "pods") is var pods
        && Directory.Exists(pods)
            ? Directory.GetDirectories(pods).Select(one => new PodFolder(data, Path.GetFileName(one))) : [];

    /// <summary>Volumes are open to all, for any user in a container, so this keeps the node's users out.</summary>
    public void Create()
    {
        Directory.CreateDirectory(Root);
        File.SetUnixFileMode(Root, FileModes.ClosedFolder);
    }

    public string VolumeOf(string name) => Path.Combine(Root, "volumes", name);

    public string PartOf(string volume, string container, int index) => Path.Combine(
        Root, "parts", string.Create(CultureInfo.InvariantCulture, $"{volume}-{container}-{index}"));

    public string MessageOf(string container, int attempt) => Path.Combine(
        Root, "containers", string.Create(CultureInfo.InvariantCulture, $"{container}-{attempt}"));

    /// <summary>Removes everything, but nothing that is only mounted there.</summary>
    public void Remove()
    {
        if (!Directory.Exists(Root))
        {
            return;
        }

        Unmount();
        Directory.Delete(Root, recursive: true);
    }

    /// <summary>What was in memory is lost, as after a restart of the machine.</summary>
    public void Unmount()
    {
        UnmountAll(Path.Combine(Root, "parts"));
        UnmountAll(Path.Combine(Root, "volumes"));
    }

    private static void UnmountAll(string place)
    {
        foreach (string mounted in Directory.Exists(place) ? Directory.GetFileSystemEntries(place) : [])
        {
            NativeFiles.Unmount(mounted);
        }
    }
}
