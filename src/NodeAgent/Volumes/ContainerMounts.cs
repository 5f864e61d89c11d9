using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>What a container sees of its pod's files (kubernetes, pkg/kubelet/kubelet_pods.go: makeMounts).</summary>
/// <param name="now">The pod, whose volumes are there.</param>
/// <param name="container">One of its containers.</param>
/// <param name="config">What is known of the container already.</param>
internal sealed class ContainerMounts(PodSituation now, Container container, ContainerConfig config, PodFolder folder)
{
    private const string HostsPath = "/etc/hosts";

    /// <summary>Lists the mounts, and makes the files that only this container has.</summary>
    /// <exception cref="ConfigException">A volume cannot be shown as the container asks.</exception>
    public IReadOnlyList<ContainerMount> Make(PodInputs inputs)
    {
        List<ContainerMount> mounts =
            [.. (container.VolumeMounts ?? []).Select((one, index) => Of(one, index, inputs))];
        bool isLabelled = inputs.Machine.HasSELinux;
        if (!mounts.Exists(static mount => mount.ContainerPath == HostsPath))
        {
            mounts.Add(new ContainerMount(folder.Hosts, HostsPath) { IsRelabelled = isLabelled });
        }

        if (container.TerminationMessagePath.Length > 0)
        {
            string target = container.TerminationMessagePath;
            mounts.Add(new ContainerMount(MakeMessage(), target) { IsRelabelled = isLabelled });
        }

        try
        {
            MakeNestedMountPoints(mounts);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigException($"unable to create nested volume mountpoints: {exception.Message}");
        }

        return mounts;
    }

    /// <summary>The volumes in block mode.</summary>
    /// <exception cref="ConfigException">One of the volumes is not a device.</exception>
    public IReadOnlyList<ContainerDevice> ListDevices() => [.. (container.VolumeDevices ?? []).Select(Of)];

    private static bool IsRecursivelyReadOnly(VolumeMount mount, HandlerSupport handler) =>
        mount.RecursiveReadOnly switch
        {
            "Enabled" when !handler.HasRecursiveReadOnlyMounts => throw new ConfigException(
                $"failed to resolve recursive read-only mode: volume \"{mount.Name}\" requested recursive read-only "
                + "mode, but it is not supported by the runtime"),
            "Enabled" or "IfPossible" => handler.HasRecursiveReadOnlyMounts,
            _ => false,
        };

    /// <summary>
    /// The runtime cannot make a mount point in a read-only volume, so the agent makes those in the volumes that it
    /// writes (kubernetes, pkg/volume/util/nested_volumes.go).
    /// </summary>
    private void MakeNestedMountPoints(List<ContainerMount> mounts)
    {
        static string FolderOf(ContainerMount mount) => Path.GetFullPath(mount.ContainerPath + "/", "/");

        HashSet<string> written =
            [.. (now.Spec.Volumes ?? []).Where(VolumeFiles.IsWrittenByAgent)
                .Select(volume => folder.VolumeOf(volume.Name))];
        foreach (ContainerMount inner in mounts)
        {
            string path = FolderOf(inner).TrimEnd('/');
            ContainerMount? outer = mounts.Where(mount => path.StartsWith(FolderOf(mount), StringComparison.Ordinal))
                .MaxBy(static mount => FolderOf(mount).Length);
            if (outer is not null && written.Contains(outer.HostPath))
            {
                AtomicWriter.MakeMountPoint(
                    outer.HostPath, path[FolderOf(outer).Length..], isFolder: !File.Exists(inner.HostPath));
            }
        }
    }

    private ContainerDevice Of(VolumeDevice device) =>
        now.State.Volumes?.Roots.GetValueOrDefault(device.Name) is { } root
            && NativeFiles.TypeOf(root.Path) == FileType.BlockDevice
            ? new ContainerDevice(root.Path, device.DevicePath, root.IsReadOnly)
            : throw new ConfigException(
                $"cannot find volume \"{device.Name}\" to pass into container \"{config.Name}\"");

    private ContainerMount Of(VolumeMount mount, int index, PodInputs inputs)
    {
        Volume volume = now.Spec.Volumes?.Find(volume => volume.Name == mount.Name)
            ?? throw new ConfigException($"volume \"{mount.Name}\" not found");
        if (inputs.VolumeImages.TryGetValue(volume.Name, out string? image))
        {
            return new ContainerMount("", mount.MountPath)
            {
                IsReadOnly = true,
                Image = image,
                ImageSubPath = $"{SubPathOf(mount)}",
            };
        }

        VolumeRoot root = now.State.Volumes?.Roots.GetValueOrDefault(volume.Name)
            ?? throw new ConfigException(
                $"cannot find volume \"{volume.Name}\" to mount into container \"{config.Name}\"");
        if (root.ErrorIfMissing is { } error && !Path.Exists(root.Path))
        {
            throw new ConfigException(error);
        }

        string path = SubPathOf(mount) is { } below ? Bind(volume, root.Path, below, index) : root.Path;
        if (mount.MountPropagation is not (null or "None") && new KubeletPaths(folder.Data).IsOwn(path))
        {
            MountPoints.Share(folder.Data);
        }

        return new ContainerMount(path, mount.MountPath)
        {
            IsReadOnly = mount.ReadOnly || root.IsReadOnly,
            IsRecursivelyReadOnly = IsRecursivelyReadOnly(mount, inputs.Handler),
            IsRelabelled = inputs.Machine.HasSELinux && root.MayBeRelabelled,
            Propagation = mount.MountPropagation ?? "None",
        };
    }

    /// <summary>A missing variable is an error: the path would become another pod's, or the whole volume.</summary>
    private string Expand(string expression)
    {
        Dictionary<string, string> variables = config.Environment.ToDictionary();
        SortedSet<string> missing = new(StringComparer.Ordinal);
        string path = VariableExpansion.Expand(expression, name =>
        {
            string value = variables.GetValueOrDefault(name, "");
            missing.UnionWith(value.Length == 0 ? [name] : []);
            return value;
        });
        return missing.Count == 0 ? path : throw new ConfigException($"missing value for {string.Join(", ", missing)}");
    }

    /// <summary>Null for the whole volume.</summary>
    private RelativePath? SubPathOf(VolumeMount mount)
    {
        string path = mount.SubPathExpr.Length > 0 ? Expand(mount.SubPathExpr) : mount.SubPath;
        return path.Length == 0 ? null
            : RelativePath.IsValid(path) ? RelativePath.Of(path)
            : throw new ConfigException($"subPath \"{path}\" must be a relative path within the volume");
    }

    private string Bind(Volume volume, string root, RelativePath below, int index)
    {
        if (VolumeFiles.IsWrittenByAgent(volume) && AtomicWriter.CurrentOf(root) is { } current)
        {
            return below.In(current);
        }

        try
        {
            string target = folder.SubPathOf(volume.Name, container.Name, index);
            SubPaths.Bind(root, below, target, container.VolumeMounts![index].MountPropagation == "Bidirectional");
            return target;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Omit the reason, which could reveal files on the node to the pod's owner.
            throw new ConfigException(
                $"failed to prepare subPath for volumeMount \"{volume.Name}\" of container \"{container.Name}\"");
        }
    }

    /// <summary>The container may run as any user.</summary>
    private string MakeMessage()
    {
        string path = folder.MessageOf(config.Name, config.Attempt);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, []);
        File.SetUnixFileMode(path, FileModes.Writable);
        return path;
    }
}
