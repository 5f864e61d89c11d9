namespace Keelson.Chaos.Servers;

/// <summary>A file system of a machine's own, which can be filled or stalled without harm to the host's.</summary>
internal sealed class MachineDisk
{
    private readonly string _folder;

    /// <summary>The image is sparse, and lies in the folder below its own mount.</summary>
    public MachineDisk(string folder, int gibibytes = 6)
    {
        _folder = Directory.CreateDirectory(folder).FullName;
        string image = Path.Combine(_folder, "disk.img");
        Tool.Run("truncate", $"--size={gibibytes}G", image);
        Tool.Run("mkfs.ext4", "-q", "-m0", "-E", "lazy_journal_init", image);
        Tool.Run("mount", "-o", "loop,noinit_itable", image, _folder);
    }

    public static bool IsSupported =>
        Environment.IsPrivilegedProcess && File.Exists("/dev/loop-control") && File.Exists("/sbin/mkfs.ext4");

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

    public void Unmount() => Tool.Run("umount", "--lazy", _folder);
}
