using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: the portable disk flushes what it calls durable, and hides no failure.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class PortableDiskTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-").FullName;
    private readonly HookedCalls _calls = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>Otherwise the runs of the portable path could test Linux's once more.</summary>
    [Test]
    public void RealDisk_OnWindowsOrInThePortableCopyOfTheSuite_IsPortable()
    {
        bool isCopy = Path.GetFileName(TestContext.CurrentContext.TestDirectory) == "portable";
        using IOwnedDisk disk = RealDisk.Open(_directory);
        Assert.That(disk is PortableDisk, Is.EqualTo(isCopy || !OperatingSystem.IsLinux()));
    }

    [Test]
    public void DurableCalls_Each_EndWithAFlush()
    {
        List<string> calls = [];
        _calls.Before = calls.Add;
        using var disk = PortableDisk.Open(Path.Combine(_directory, "new"), _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        file.WriteDurable(0, [1]);
        file.Write(1, [2]);
        file.Sync();
        disk.Sync();
        Assert.That(calls, Is.EqualTo(new[] { "names", "write", "flush", "write", "flush", "names" }));
    }

    [Test]
    public async Task WriteDurable_DuringAnotherFlush_WaitsForALaterOne()
    {
        using var disk = PortableDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        Task? second = null;
        int flushes = 0;
        _calls.Before = call =>
        {
            if (call == "flush" && Interlocked.Increment(ref flushes) == 1)
            {
                second = Task.Run(() => file.WriteDurable(1, [2]));
                SpinWait.SpinUntil(() => file.Length == 2);
                Assert.That(second.Wait(TimeSpan.FromMilliseconds(50)), Is.False);
            }
        };
        file.WriteDurable(0, [1]);
        await second!;
        Assert.That(flushes, Is.EqualTo(2));
    }

    [Test]
    public void Sync_AfterOneFailed_FailsToo()
    {
        using var disk = PortableDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        _calls.Before = static _ => throw new IOException("lost");
        Assert.That(file.Sync, Throws.TypeOf<DiskException>());
        _calls.Before = null;
        Assert.That(() => file.WriteDurable(0, [1]), Throws.TypeOf<DiskException>().With.Message.EndsWith("a: lost"));
    }

    /// <summary>RandomAccess.FlushToDisk would pass over this failure on Unix.</summary>
    [Test]
    public void Flush_ThatTheSystemRefuses_Throws()
    {
        using var unknown = new SafeFileHandle(int.MaxValue - 3, ownsHandle: false);
        Assert.That(() => PortableCalls.Synced.Flush(unknown, isDirectory: false), Throws.TypeOf<IOException>());
    }

    // These are ERROR_DISK_FULL, ERROR_HANDLE_DISK_FULL, ERROR_CRC and EIO.
    [TestCase(0x80070070, DiskError.Full)]
    [TestCase(0x80070027, DiskError.Full)]
    [TestCase(0x80070017, DiskError.Failed)]
    [TestCase(5u, DiskError.Failed)]
    public void Calls_ThatFail_SayWhy(uint code, DiskError expected)
    {
        using var disk = PortableDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        _calls.Before = _ => throw new IOException("refused", unchecked((int)code));
        Action[] calls = [() => file.Write(0, [1]), () => file.Read(0, new byte[1]), file.Sync, disk.Sync];
        Assert.That(calls.Select(static call => Assert.Throws<DiskException>(call)!.Error), Is.All.EqualTo(expected));
    }

    [Test]
    public void Read_InShortPieces_FillsTheBuffer()
    {
        using var disk = PortableDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        file.Write(0, [1, 2, 3, 4]);
        var bytes = new byte[5];
        Assert.That(file.Read(1, bytes), Is.EqualTo(3));
        Assert.That(bytes, Is.EqualTo(new byte[] { 2, 3, 4, 0, 0 }));
    }

    [Test]
    public void Open_AfterAnInterruptedDeletion_FinishesIt()
    {
        File.WriteAllText(Path.Combine(_directory, $".keelson-deleted-{Guid.NewGuid():N}"), "");
        File.WriteAllText(Path.Combine(_directory, ".DS_Store"), "");
        PortableDisk.Open(_directory, _calls).Dispose();
        Assert.That(
            Directory.GetFiles(_directory).Select(Path.GetFileName), Is.EquivalentTo(new[] { ".DS_Store", "lock" }));
    }

    /// <summary>Reads one byte at a time.</summary>
    private sealed class HookedCalls : IPortableCalls
    {
        public Action<string>? Before { get; set; }

        public int Read(SafeFileHandle file, Span<byte> destination, long offset)
        {
            Before?.Invoke("read");
            return PortableCalls.Synced.Read(file, destination[..1], offset);
        }

        public void Write(SafeFileHandle file, ReadOnlySpan<byte> source, long offset)
        {
            Before?.Invoke("write");
            PortableCalls.Synced.Write(file, source, offset);
        }

        public void Flush(SafeFileHandle handle, bool isDirectory)
        {
            Before?.Invoke(isDirectory ? "names" : "flush");
            PortableCalls.Synced.Flush(handle, isDirectory);
        }
    }
}
