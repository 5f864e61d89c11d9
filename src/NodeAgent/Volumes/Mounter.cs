using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Microsoft.Win32.SafeHandles;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Mounts by the machine's programs, which know the options of all file systems (kubernetes, k8s.io/mount-utils).
/// </summary>
internal sealed class Mounter(TimeProvider time)
{
    /// <summary>Two pods must not both find a disk empty.</summary>
    private static readonly SemaphoreSlim FormatLock = new(1);

    /// <summary>Bind-mounts a folder.</summary>
    public Task BindAsync(string folder, string target, IReadOnlyList<string> options, CancellationToken cancellation)
    {
        if (options.Count > 0)
        {
            return MountAsync("none", folder, target, ["bind", .. options], cancellation);
        }

        NativeFiles.MountBind(folder, target);
        return Task.CompletedTask;
    }

    /// <summary>A disk that has nothing on it gets a file system first.</summary>
    public async Task MountDiskAsync(
        LocalVolumeSource disk, string target, PodVolume volume, CancellationToken cancellation)
    {
        string type = disk.FsType is { Length: > 0 } named ? named : "ext4";
        await FormatLock.WaitAsync(cancellation);
        try
        {
            if (await IsEmptyAsync(disk.Path, cancellation))
            {
                await FormatAsync(disk.Path, type, volume.IsReadOnly);
            }
        }
        finally
        {
            FormatLock.Release();
        }

        await MountAsync(type, disk.Path, target, volume.MountOptions, cancellation);
    }

    public Task MountAsync(
        string type, string source, string target, IReadOnlyList<string> options, CancellationToken cancellation)
    {
        string[] more = options.Count > 0 ? ["-o", string.Join(',', options)] : [];
        return new Tool("mount", time).RunAsync(["-t", type, .. more, "--", source, target], cancellation);
    }

    /// <summary>
    /// blkid exits with 2 if it recognises nothing on the disk, not even a partition table, but also if it cannot read
    /// the disk. So a read is tried first.
    /// </summary>
    private async Task<bool> IsEmptyAsync(string disk, CancellationToken cancellation)
    {
        using (SafeFileHandle handle = File.OpenHandle(disk, share: FileShare.ReadWrite))
        {
            _ = await RandomAccess.ReadAsync(handle, new byte[4096], fileOffset: 0, cancellation);
        }

        try
        {
            await new Tool("blkid", time).RunAsync(["-p", disk], cancellation);
            return false;
        }
        catch (IOException exception) when (exception.HResult == 2)
        {
            return true;
        }
    }

    /// <summary>Not cancelled with the pod: a half-written file system would be mistaken for data.</summary>
    private Task<string> FormatAsync(string disk, string type, bool isReadOnly) =>
        isReadOnly ? throw new ConfigException($"cannot mount unformatted disk {disk} as it is in read-only mode")
        : !type.All(char.IsAsciiLetterOrDigit) ? throw new ConfigException($"\"{type}\" is no type of file system")
        : new Tool($"mkfs.{type}", time).RunAsync(
            type is "ext3" or "ext4" ? ["-F", "-m0", disk] : [disk], CancellationToken.None);
}
