using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>A file system of a machine's own, which can be filled without filling the host's.</summary>
internal sealed class MachineDisk
{
    private readonly string _folder;

    /// <summary>The image is sparse, and is unmounted with the <see cref="Sandbox"/>.</summary>
    public MachineDisk(string folder)
    {
        _folder = Directory.CreateDirectory(folder).FullName;
        string image = Path.Combine(_folder, "disk.img");
        Tool.Run("truncate", "--size=6G", image);
        Tool.Run("mkfs.ext4", "-q", "-m0", "-E", "lazy_journal_init", image);
        Tool.Run("mount", "-o", "loop,noinit_itable", image, _folder);
    }

    public static bool IsSupported => File.Exists("/dev/loop-control") && File.Exists("/sbin/mkfs.ext4");

    private string Ballast => Path.Combine(_folder, "ballast");

    /// <summary>May be repeated, to take what was freed since.</summary>
    public void Fill(long leftBytes)
    {
        long taken = File.Exists(Ballast) ? new FileInfo(Ballast).Length : 0;
        // It fails if others have written meanwhile, and then has taken all there is.
        Tool.TryRun("fallocate", $"--length={taken + new DriveInfo(_folder).AvailableFreeSpace - leftBytes}", Ballast);
    }

    public void Free() => File.Delete(Ballast);
}
