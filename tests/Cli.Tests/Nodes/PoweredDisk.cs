using System.Runtime.InteropServices;
using Keelson.Processes;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>A file system of its own, which can lose all that was not synced, as at a power cut.</summary>
internal sealed class PoweredDisk : IDisposable
{
    /// <summary>EXT4_IOC_SHUTDOWN, by which the kernel's own tests of file systems cut the power.</summary>
    private const nuint Shutdown = 0x8004587D;
    private const int WithoutFlush = 2;

    public PoweredDisk()
    {
        using (FileStream image = File.Create(Image))
        {
            // A node evicts pods from a disk that is nearly full. The file takes only what is written.
            image.SetLength(4L << 30);
        }

        Run("mkfs.ext4", "-q", "-J", "size=16", "-E", "lazy_journal_init=1", Image);
        Mount();
    }

    /// <summary>Null if this machine can make one.</summary>
    public static string? Error => File.Exists("/dev/loop-control") && File.Exists("/sbin/mkfs.ext4")
        ? null
        : "a disk needs loop devices and e2fsprogs";

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-disk-").FullName;

    private string Image => $"{Folder}.img";

    /// <summary>Nothing reaches the disk from now on, until <see cref="Restart"/>.</summary>
    public void CutPower()
    {
        using SafeFileHandle file = File.OpenHandle($"{Folder}/power", FileMode.Create, FileAccess.Write);
        int flags = WithoutFlush;
        Assert.That(Control((int)file.DangerousGetHandle(), Shutdown, ref flags), Is.Zero);
    }

    /// <summary>After all that used it has ended. The mounts in it go too.</summary>
    public void Restart()
    {
        Unmount();
        // The old file system may live on for a moment in processes that are dying, and would be given to us again.
        Run("cp", "--sparse=always", Image, $"{Image}.new");
        File.Move($"{Image}.new", Image, overwrite: true);
        Mount();
    }

    public void Dispose()
    {
        Unmount();
        File.Delete(Image);
        Directory.Delete(Folder);
    }

    private static void Run(string program, params string[] arguments) =>
        Subprocess.Run(program, arguments).RequireSuccess();

    private void Mount() => Run("mount", "-o", "loop,noinit_itable", Image, Folder);

    private void Unmount() => Run("umount", "--lazy", Folder);

    [DllImport("libc", EntryPoint = "ioctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(int file, nuint request, ref int flags);
}
