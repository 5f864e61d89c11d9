using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;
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
    public Task BindAsync(
        MachinePath folder, string target, IReadOnlyList<string> options, CancellationToken cancellation)
    {
        if (options.Count > 0)
        {
            var source = CommandArgument.Of(folder.Text);
            return MountAsync(FileSystemType.Of("none"), source, target, ["bind", .. options], cancellation);
        }

        NativeFiles.MountBind(folder.Text, target);
        return Task.CompletedTask;
    }

    /// <summary>A disk that has nothing on it gets a file system first.</summary>
    public async Task MountDiskAsync(
        LocalVolumeSource disk, string target, PodVolume volume, CancellationToken cancellation)
    {
        var type = FileSystemType.Of(disk.FsType is { Length: > 0 } named ? named : "ext4");
        var path = MachinePath.Of(disk.Path);
        await FormatLock.WaitAsync(cancellation);
        try
        {
            if (await IsEmptyAsync(path, cancellation))
            {
                await FormatAsync(path, type, volume.IsReadOnly);
            }
        }
        finally
        {
            FormatLock.Release();
        }

        await MountAsync(type, CommandArgument.Of(path.Text), target, volume.MountOptions, cancellation);
    }

    public Task MountAsync(
        FileSystemType type,
        CommandArgument source,
        string target,
        IReadOnlyList<string> options,
        CancellationToken cancellation)
    {
        string[] more = options.Count > 0 ? ["-o", CommandArgument.Of(string.Join(',', options)).Text] : [];
        return new Tool("mount", time).RunAsync(["-t", type.Text, .. more, "--", source.Text, target], cancellation);
    }

    /// <summary>
    /// blkid exits with 2 if it recognises nothing on the disk, not even a partition table, but also if it cannot read
    /// the disk. So a read is tried first.
    /// </summary>
    private async Task<bool> IsEmptyAsync(MachinePath disk, CancellationToken cancellation)
    {
        using (SafeFileHandle handle = File.OpenHandle(disk.Text, share: FileShare.ReadWrite))
        {
            _ = await RandomAccess.ReadAsync(handle, new byte[4096], fileOffset: 0, cancellation);
        }

        try
        {
            await new Tool("blkid", time).RunAsync(["-p", disk.Text], cancellation);
            return false;
        }
        catch (IOException exception) when (exception.HResult == 2)
        {
            return true;
        }
    }

    /// <summary>Not cancelled with the pod: a half-written file system would be mistaken for data.</summary>
    private Task<string> FormatAsync(MachinePath disk, FileSystemType type, bool isReadOnly) =>
        isReadOnly ? throw new ConfigException($"cannot mount unformatted disk {disk} as it is in read-only mode")
        : new Tool($"mkfs.{type}", time).RunAsync(
            type.Text is "ext3" or "ext4" ? ["-F", "-m0", disk.Text] : [disk.Text], CancellationToken.None);
}
