using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Chaos.Servers;

/// <summary>A file system of a machine's own, which can be filled or stalled without harm to the host's.</summary>
internal sealed class MachineDisk
{
    /// <summary>EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH in Linux's include/uapi/linux/ext4.h.</summary>
    private const uint Shutdown = 0x8004587D;
    private const uint WithoutFlush = 2;

    private readonly string _folder;
    private string _image;
    private bool _isMounted;

    /// <summary>The image is sparse, and lies in the folder below its own mount.</summary>
    public MachineDisk(string folder, int gibibytes = 6)
    {
        _folder = Directory.CreateDirectory(folder).FullName;
        _image = NameImage();
        Tool.Run("truncate", $"--size={gibibytes}G", _image);
        Tool.Run("mkfs.ext4", "-q", "-m0", "-E", "lazy_journal_init", _image);
        Mount();
    }

    public static bool IsSupported =>
        Environment.IsPrivilegedProcess && File.Exists("/dev/loop-control") && File.Exists("/sbin/mkfs.ext4");

    public bool IsUsed => Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories).Any();

    private string Ballast => Path.Combine(_folder, "ballast");

    /// <summary>May be repeated, to take what was freed since.</summary>
    public void Fill(long leftBytes)
    {
        long taken = File.Exists(Ballast) ? new FileInfo(Ballast).Length : 0;
        // It fails if others have written meanwhile, and then has taken all there is.
        Tool.TryRun("fallocate", $"--length={taken + new DriveInfo(_folder).AvailableFreeSpace - leftBytes}", Ballast);
    }

    public void Free() => File.Delete(Ballast);

    /// <summary>Blocks all writes for a while. A session of its own ends that even if this program is killed.</summary>
    public Task StallAsync(TimeSpan length)
    {
        string seconds = length.TotalSeconds.ToString("0.000", CultureInfo.InvariantCulture);
        const string Script = """fsfreeze --freeze "$0" || exit; sleep "$1"; fsfreeze --unfreeze "$0" """;
        return Task.Factory.StartNew(
            () => Tool.Run("setsid", "--wait", "sh", "-c", Script, _folder, seconds),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Stops the file system at once. What it has not yet sent to its device is lost.</summary>
    /// <exception cref="IOException">The folder is not on this disk, or the kernel refuses.</exception>
    public void CutPower()
    {
        // The request stops whichever file system the handle is on, so that very handle must lead to our image.
        using SafeFileHandle file = File.OpenHandle(Path.Combine(_folder, "power"), FileMode.Append, FileAccess.Write);
        if (Path.GetFileName(FindImageOf(file)) != Path.GetFileName(_image))
        {
            throw new IOException($"expected {_image} to be mounted at {_folder}, but it is not; no power was cut");
        }

        if (Control(file, Shutdown, [WithoutFlush]) != 0)
        {
            throw new IOException($"cannot cut the power of {_folder}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Mounts a copy, because other members' mount namespaces may keep the stopped file system.</summary>
    public void RestorePower()
    {
        Unmount();
        string stopped = _image;
        _image = NameImage();
        Tool.Run("cp", "--sparse=always", stopped, _image);
        File.Delete(stopped);
        Mount();
    }

    public void Unmount()
    {
        if (_isMounted)
        {
            Tool.Run("umount", "--lazy", _folder);
            _isMounted = false;
        }
    }

    /// <summary>Null if the file is not on a loop device. The fields are those of proc_pid_mountinfo(5).</summary>
    private static string? FindImageOf(SafeFileHandle file)
    {
        string mount = File.ReadLines($"/proc/self/fdinfo/{file.DangerousGetHandle()}")
            .Select(static line => line.Split('\t')).First(static fields => fields[0] == "mnt_id:")[1];
        string? device = File.ReadLines("/proc/self/mountinfo")
            .Select(static line => line.Split(' ')).FirstOrDefault(fields => fields[0] == mount)?[2];
        string backing = $"/sys/dev/block/{device}/loop/backing_file";
        return File.Exists(backing) ? File.ReadAllText(backing).TrimEnd() : null;
    }

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(SafeFileHandle file, nuint request, uint[] argument);

    private string NameImage() => Path.Combine(_folder, $"disk-{Guid.NewGuid():N}.img");

    private void Mount()
    {
        Tool.Run("mount", "-o", "loop,noinit_itable", _image, _folder);
        _isMounted = true;
    }
}
