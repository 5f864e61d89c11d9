namespace Keelson.NodeAgent.Files;

/// <summary>
/// Manifests of drivers and collectors name the kubelet's folder. For pods that name stands for the node's own folder,
/// so that the machine needs no link, and a kubelet on it is not disturbed.
/// </summary>
internal sealed class KubeletPaths(string data)
{
    private const string Root = "/var/lib/kubelet";

    /// <summary>Where plugins put the sockets by which they are found.</summary>
    public string Registry => Path.Combine(data, "plugins_registry");

    public string DevicePlugins => Path.Combine(data, "device-plugins");

    public string PodResources => Path.Combine(data, "pod-resources");

    /// <summary>Creates the folders, which manifests expect to exist.</summary>
    public void Create()
    {
        foreach (string folder in (string[])
            [Registry, DevicePlugins, PodResources, Path.Combine(data, "plugins"), Path.Combine(data, "pods")])
        {
            Directory.CreateDirectory(folder, FileModes.ClosedFolder);
        }
    }

    /// <summary>Whether a path of the machine is the node's folder, or lies in it.</summary>
    public bool IsOwn(string path) => IsBelow(path, data);

    /// <summary>What a path of a manifest is on this machine.</summary>
    public string ToMachine(string path) =>
        IsBelow(path, Root) && !IsOwn(path) ? data + path[Root.Length..].TrimEnd('/') : path;

    /// <summary>A path in the node's folder, for a container that has the folder where the kubelet's is.</summary>
    public string ToManifest(string path) => Root + path[data.Length..];

    private static bool IsBelow(string path, string folder) =>
        $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal);
}
