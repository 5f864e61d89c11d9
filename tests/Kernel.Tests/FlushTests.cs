using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace Keelson.Kernel.Tests;

/// <summary>
/// Goal: on real file systems, a power cut at any moment loses no acknowledged write. The guest records what a loaded
/// store sends to its disk, with a mark after each acknowledgement. The store is then started from each state that a
/// flush left. That happens on the host, whose kernel recovers the file system, because it is far faster there.
/// </summary>
[Category("Kernel")]
internal sealed class FlushTests
{
    private const int MarkPort = 7001;

    /// <summary>
    /// The disk is this slow, so that the mark of a write that is acknowledged before its flush ends is logged before
    /// that flush. A mark that comes late only asks less of the store.
    /// </summary>
    private const int DelayMilliseconds = 50;

    private DebianGuest _guest = null!;

    private VirtualMachine Machine => _guest.Machine;

    [OneTimeSetUp]
    public void Boot()
    {
        string program = DebianGuest.NativeProgram;
        _guest = new DebianGuest { MoreDisks = ["data", "log"] };
        Machine.RunOnHost("truncate --size 512M data log");
        _guest.Install((program, "/usr/bin"));
    }

    [OneTimeTearDown]
    public void Remove() => _guest?.Dispose();

    [TestCase("ext4")]
    [TestCase("xfs")]
    public void Store_FromTheStateAtEachFlush_HasAllAcknowledgedWrites(string fileSystem)
    {
        StoreLoad load = Record(fileSystem, syncs: true);

        Assert.That(FindFaults(load, fileSystem).Take(10).ToList(), Is.Empty);
        Assert.That(Machine.RunOnHost("cmp replayed data 2>&1 || true"), Is.Empty, "the replay ends with another disk");
    }

    /// <summary>The control: the same check must fail for a store that does not wait for its disk.</summary>
    [TestCase("ext4")]
    [TestCase("xfs")]
    public void Store_WithoutFsync_IsFoundToLoseWrites(string fileSystem)
    {
        StoreLoad load = Record(fileSystem, syncs: false);

        Assert.That(FindFaults(load, fileSystem).ToList(), Has.Some.Contains(StoreLoad.LostWrites));
    }

    /// <summary>Records the store's whole life, from its first start to its stop.</summary>
    private StoreLoad Record(string fileSystem, bool syncs)
    {
        string flags = syncs ? "" : "--unsafe-no-fsync";
        Format(fileSystem);
        try
        {
            // With little memory, the store makes a checkpoint after every 2 MiB.
            _guest.Run(
                "sectors=$(blockdev --getsz /dev/vdb)",
                $"dmsetup create slow --table \"0 $sectors delay /dev/vdb 0 0 /dev/vdb 0 {DelayMilliseconds}\"",
                "dmsetup create recorded --table \"0 $sectors log-writes /dev/mapper/slow /dev/vdc\"",
                "mount /dev/mapper/recorded /mnt",
                "systemd-run --collect --unit store -p Type=notify -p TimeoutSec=600 -p MemoryMax=128M "
                    + $"keelson store --data-dir /mnt/store {StoreClient.Flags} {flags}");
            if (!syncs)
            {
                // The store must start to show what it has lost. Without its first files, it would only refuse that.
                _guest.Run("sync --file-system /mnt");
            }

            return Load();
        }
        finally
        {
            _guest.Run(
                "systemctl stop store || journalctl --unit store",
                "umount /mnt",
                "dmsetup remove --retry recorded slow");
        }
    }

    /// <summary>Keeps a copy of the empty file system, from which the replay begins.</summary>
    private void Format(string fileSystem)
    {
        if (!Subprocess.Run("sh", "-c", "grep -qw $0 /proc/filesystems || modprobe $0", fileSystem).Succeeded)
        {
            Assert.Ignore($"this machine's kernel cannot mount {fileSystem}");
        }

        // Blocks of 4 KiB are those of a real disk. Lazy initialization would add flushes that are not the store's.
        string options = fileSystem == "ext4" ? "-b 4096 -E lazy_itable_init=0,lazy_journal_init=0" : "";
        Machine.RunOnHost("fallocate --punch-hole --length 512M data; fallocate --punch-hole --length 512M log");
        _guest.Run("blockdev --flushbufs /dev/vdb", $"mkfs.{fileSystem} -q {options} /dev/vdb", "udevadm settle");
        Machine.RunOnHost("cp --sparse=always data replayed");
    }

    private StoreLoad Load()
    {
        using NetworkStream marks = Machine.Connect(MarkPort);
        using var responses = new StreamReader(marks);
        Assert.That(responses.ReadLine(), Is.EqualTo("ready"));
        using var store = new StoreClient(Machine.Network, VirtualMachine.Address);
        var load = new StoreLoad(revision => marks.Write(Encoding.ASCII.GetBytes($"{revision}\n")));

        load.Run(store);

        marks.Socket.Shutdown(SocketShutdown.Send);
        Assert.That(responses.ReadToEnd(), Is.Empty, "errors of the marks");
        long checkpoints = store.ReadMetricAsync("keelson_checkpoint_duration_seconds_count").GetAwaiter().GetResult();
        string mark = _guest.Run("find /mnt/store -name 'reached-log-*' | sort | tail -n 1").TrimEnd();
        int segments = Convert.ToInt32(mark[^8..], 16);
        TestContext.Progress.WriteLine($"{load.Count} writes, {checkpoints} checkpoints, {segments} log segments");
        Assert.That(segments, Is.GreaterThanOrEqualTo(3), "the load must begin new log segments");
        Assert.That(checkpoints, Is.GreaterThanOrEqualTo(2), "the load must write both roots");
        return load;
    }

    private IEnumerable<string> FindFaults(StoreLoad load, string fileSystem)
    {
        using FileStream log = File.OpenRead($"{Machine.Folder}/log");
        using FileStream disk = File.OpenWrite($"{Machine.Folder}/replayed");
        using var network = new NetworkNamespace();
        List<long> states = [];
        foreach (long acknowledged in WriteLog.Replay(log, disk))
        {
            states.Add(acknowledged);
            if (FindFault(load, acknowledged, network, fileSystem) is { } fault)
            {
                yield return $"state {states.Count}: {fault}";
            }
        }

        TestContext.Progress.WriteLine(
            $"{fileSystem}: started from {states.Count} states, with {states.Distinct().Count()} different marks");
        Assert.That(states[^1], Is.EqualTo(load.LastRevision), "the last mark");
    }

    /// <summary>Mounting and starting both write, so they get a copy. The mount ends with the store.</summary>
    private string? FindFault(StoreLoad load, long acknowledged, NetworkNamespace network, string fileSystem)
    {
        // XFS refuses a second mount of one UUID, and the kernel may not have released the last copy yet.
        string script = $"""
            mkdir -p copy
            mount -t tmpfs none copy
            cp --sparse=always replayed copy/disk
            mkdir copy/files
            mount -t {fileSystem} -o {(fileSystem == "xfs" ? "loop,nouuid" : "loop")} copy/disk copy/files
            exec "$0" store --data-dir copy/files/store {StoreClient.Flags}
            """;
        string[] arguments =
            [$"--net={network.Path}", "unshare", "--mount", "sh", "-ec", script, DebianGuest.NativeProgram];
        using var process =
            new ChildProcess(new ProcessStartInfo("nsenter", arguments) { WorkingDirectory = Machine.Folder });
        using var store = new StoreClient(network, "127.0.0.1");
        try
        {
            process.WaitForLineAsync(StoreClient.ReadyLine).GetAwaiter().GetResult();
            return load.FindFault(store, acknowledged);
        }
        catch (Exception exception) when (exception is IOException or HttpRequestException)
        {
            return $"the store does not serve: {exception.Message}\n{process.Text}";
        }
    }
}
