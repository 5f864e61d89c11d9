using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Logs;

/// <summary>
/// The log files of containers, and the links by which collectors find them: POD_NAMESPACE_CONTAINER-ID.log
/// (kubernetes, pkg/kubelet/kuberuntime/legacy.go).
/// </summary>
internal sealed class LogFiles(NodeSettings settings)
{
    private const string Suffix = ".log";
    private const int FileNameLengthMax = 255;

    /// <summary>The runtime knows better: the container may be older than the node's settings.</summary>
    public string PathOf(Pod pod, RuntimeContainer container) => container.LogPath.Length > 0
        ? container.LogPath
        : Path.Combine(FolderOf(pod), ContainerConfigs.LogPathOf(container.Name, container.Attempt));

    public string FolderOf(Pod pod) => SandboxConfigs.LogFolderOf(pod, settings);

    public void Link(Pod pod, ContainerConfig container, string id)
    {
        if (settings.LogLinkDirectory.Length > 0)
        {
            Directory.CreateDirectory(settings.LogLinkDirectory);
            File.CreateSymbolicLink(LinkOf(pod, container.Name, id), Path.Combine(FolderOf(pod), container.LogPath));
        }
    }

    /// <summary>Removes the log of one attempt, with its rotated files and its link.</summary>
    public void Remove(Pod pod, RuntimeContainer container)
    {
        if (Directory.Exists(settings.LogLinkDirectory))
        {
            File.Delete(LinkOf(pod, container.Name, container.Id));
        }

        string path = PathOf(pod, container);
        if (settings.LogDirectory.Length > 0 && Path.GetDirectoryName(path) is { } folder && Directory.Exists(folder))
        {
            Array.ForEach([path, .. new RotatedLogs(path).List()], File.Delete);
        }
    }

    /// <summary>Removes all logs of a pod, and the links to them.</summary>
    public void Remove(string podUid)
    {
        string[] all = Directory.Exists(settings.LogDirectory) ? Directory.GetDirectories(settings.LogDirectory) : [];
        string[] folders = Array.FindAll(all, path => path.EndsWith($"_{podUid}", StringComparison.Ordinal));
        string[] links = Directory.Exists(settings.LogLinkDirectory)
            ? Directory.GetFiles(settings.LogLinkDirectory) : [];
        foreach (string link in links.Where(link =>
            new FileInfo(link).LinkTarget?.Contains($"_{podUid}/", StringComparison.Ordinal) == true))
        {
            File.Delete(link);
        }

        Array.ForEach(folders, MountPoints.RemoveTree);
    }

    private string LinkOf(Pod pod, string container, string id)
    {
        string name = $"{pod.Metadata.Name}_{pod.Metadata.Namespace}_{container}-{id}";
        return PathSegment.Of(name[..Math.Min(name.Length, FileNameLengthMax - Suffix.Length)] + Suffix)
            .In(settings.LogLinkDirectory);
    }
}
