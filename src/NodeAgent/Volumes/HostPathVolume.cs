using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// A path of the node, in a pod's spec or in a persistent volume. It is checked, and neither mounted nor given to the
/// pod's group (kubernetes, pkg/volume/hostpath/host_path.go).
/// </summary>
internal sealed class HostPathVolume : IVolumeType
{
    private static readonly Dictionary<string, (FileType Type, string Name)> Types = new(StringComparer.Ordinal)
    {
        ["Directory"] = (FileType.Folder, "a directory"),
        ["DirectoryOrCreate"] = (FileType.Folder, "a directory"),
        ["File"] = (FileType.File, "a file"),
        ["FileOrCreate"] = (FileType.File, "a file"),
        ["Socket"] = (FileType.Socket, "a socket file"),
        ["CharDevice"] = (FileType.CharacterDevice, "a character device"),
        ["BlockDevice"] = (FileType.BlockDevice, "a block device"),
    };

    public bool Serves(PodVolume volume) => SourceOf(volume) is not null && !volume.IsBlock;

    public Task PrepareAsync(PodVolume volume, CancellationToken cancellation)
    {
        Check(RootOf(volume).Path, SourceOf(volume)!);
        return Task.CompletedTask;
    }

    public VolumeRoot RootOf(PodVolume volume) =>
        new(new KubeletPaths(volume.Folder.Data).ToMachine(MachinePath.Of(SourceOf(volume)!.Path).Text));

    public Task RemoveAsync(PodFolder folder, CancellationToken cancellation) => Task.CompletedTask;

    private static HostPathVolumeSource? SourceOf(PodVolume volume) =>
        volume.Source.HostPath ?? volume.Persistent?.Spec.HostPath;

    private static void Check(string path, HostPathVolumeSource source)
    {
        FileType? found = NativeFiles.TypeOf(path);
        if (found is null && source.Type == "DirectoryOrCreate")
        {
            Directory.CreateDirectory(path);
        }
        else if (found is null && source.Type == "FileOrCreate")
        {
            File.WriteAllBytes(path, []);
        }
        else if (Types.TryGetValue(source.Type ?? "", out (FileType Type, string Name) wanted) && wanted.Type != found)
        {
            throw new ConfigException($"hostPath type check failed: {path} is not {wanted.Name}");
        }
    }
}
