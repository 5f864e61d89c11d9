using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Simulation;
using Keelson.Store.Host.Disk;
using Keelson.Store.Tests.Log;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: both real disks keep the promises of <see cref="IDisk"/>.</summary>
[TestFixture(false)]
[TestFixture(true)]
public sealed class RealDiskTests(bool isPortable)
{
    private string _directory = "";

    [SetUp]
    public void CreateDirectory() => _directory = Directory.CreateTempSubdirectory("keelson-").FullName;

    [TearDown]
    public void RemoveDirectory() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void File_WrittenInEachWay_ReadsBack()
    {
        using IOwnedDisk disk = Open(_directory);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        file.Write(0, LogPayload.Of(1, 10_000));
        file.WriteDurable(5000, LogPayload.Of(2, 10_000));
        file.Sync();
        disk.Sync();
        var bytes = new byte[20_000];
        Assert.That(file.Read(0, bytes), Is.EqualTo(15_000));
        Assert.That(bytes[..5000], Is.EqualTo(LogPayload.Of(1, 10_000)[..5000]));
        Assert.That(bytes[5000..15_000], Is.EqualTo(LogPayload.Of(2, 10_000)));
        file.Truncate(7);
        Assert.That(file.Length, Is.EqualTo(7));
        Assert.That(file.Read(7, bytes), Is.Zero);
    }

    [Test]
    public void WriteDurable_AfterRename_WritesTheSameFile()
    {
        using IOwnedDisk disk = Open(_directory);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        disk.Rename("a", "b");
        file.WriteDurable(0, [1, 2, 3]);
        Assert.That(file is LinuxDiskFile { WritesDurablyInOneCall: true }, Is.EqualTo(!isPortable));
        using IDiskFile renamed = disk.Open("b", DiskOpenMode.Existing);
        Assert.That(renamed.Length, Is.EqualTo(3));
    }

    [Test]
    public void Directory_FilesCreatedRenamedDeleted_ListsTheRestInOrder()
    {
        using IOwnedDisk disk = Open(_directory);
        foreach (string name in new[] { "c", "B", "a", "d" })
        {
            disk.Open(name, DiskOpenMode.New).Dispose();
        }

        disk.Rename("a", "c");
        disk.Delete("d");
        disk.Sync();
        Assert.That(disk.List(), Is.EqualTo(new[] { "B", "c" }));
        Assert.That(disk.FreeBytes, Is.Positive);
    }

    [Test]
    public void Delete_FileOpen_StaysReadable_AndFreesItsName()
    {
        using IOwnedDisk disk = Open(_directory);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        file.Write(0, [1, 2, 3]);
        disk.Delete("a");
        Assert.That(disk.List(), Is.Empty);
        disk.Open("a", DiskOpenMode.New).Dispose();
        Assert.That(file.Read(0, new byte[8]), Is.EqualTo(3));
    }

    [Test]
    public void Open_WrongMode_IsNotFoundOrExists()
    {
        using IOwnedDisk disk = Open(_directory);
        disk.Open("a", DiskOpenMode.New).Dispose();
        Assert.That(ErrorOf(() => disk.Open("a", DiskOpenMode.New)), Is.EqualTo(DiskError.Exists));
        Assert.That(ErrorOf(() => disk.Open("b", DiskOpenMode.Existing)), Is.EqualTo(DiskError.NotFound));
        Assert.That(ErrorOf(() => disk.Delete("b")), Is.EqualTo(DiskError.NotFound));
        Assert.That(ErrorOf(() => disk.Rename("b", "c")), Is.EqualTo(DiskError.NotFound));
    }

    /// <summary>
    /// A process that is being started has the lock file open for a moment, too. Closing it here did not end the lock
    /// then, and the next one to open the directory was told that another process had it.
    /// </summary>
    [Test]
    public void Open_AgainWhileProcessesStart_IsNotInUse()
    {
        Task starting = Task.Run(() =>
        {
            for (int count = 0; count < 300; count++)
            {
                using var process = System.Diagnostics.Process.Start("true");
                process.WaitForExit();
            }
        });
        while (!starting.IsCompleted)
        {
            IOwnedDisk disk = Open(_directory);
            disk.Dispose();
            disk.Dispose();
        }

        Assert.That(starting.IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public void Open_DirectoryOpenAlready_IsInUseUntilClosed()
    {
        using (IOwnedDisk disk = Open(_directory))
        {
            Assert.That(ErrorOf(() => Open(_directory)), Is.EqualTo(DiskError.InUse));
        }

        Open(_directory).Dispose();
    }

    [Test]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public void Open_DirectoryMissing_CreatesItForTheOwnerOnly()
    {
        string nested = Path.Combine(_directory, "data", "member");
        using IOwnedDisk disk = Open(nested);
        disk.Open("a", DiskOpenMode.New).Dispose();
        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.That(File.GetUnixFileMode(nested), Is.EqualTo(owner | UnixFileMode.UserExecute));
        Assert.That(File.GetUnixFileMode(Path.Combine(nested, "a")), Is.EqualTo(owner));
    }

    [Test]
    public void Write_DeviceFull_IsFull()
    {
        using IDiskFile file = isPortable
            ? new PortableDiskFile("/dev/full", FileMode.Open, FileAccess.Write, PortableCalls.Synced)
            : new LinuxDiskFile("/dev/full", LinuxCalls.ReadWrite, "full", 512, LinuxFileCalls.Instance);
        Assert.That(ErrorOf(() => file.Write(0, [1])), Is.EqualTo(DiskError.Full));
    }

    [Test]
    public void Open_DirectoryOpenOnTheOtherPath_IsInUse()
    {
        using IOwnedDisk disk = Open(_directory, !isPortable);
        Assert.That(ErrorOf(() => Open(_directory)), Is.EqualTo(DiskError.InUse));
    }

    /// <summary>On Windows the call waits for the reader, which could be a virus scanner.</summary>
    [Test]
    public async Task RenameAndDelete_OfAFileThatIsBeingRead_Succeed([Values] bool deletes)
    {
        using IOwnedDisk disk = Open(_directory);
        NoteFile.Write(disk, "a", "old");
        Action change = deletes ? () => disk.Delete("a") : () => NoteFile.Write(disk, "a", "new");
        Task changing;
        using (File.OpenRead(Path.Combine(_directory, "a")))
        {
            changing = Task.Run(change);
            await changing.WaitAtMost(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        }

        await changing;
        Assert.That(NoteFile.Read(disk, "a")?[0], Is.EqualTo(deletes ? null : "new"));
    }

    [Test]
    public void Log_OnRealDisk_IsReadBack()
    {
        using (IOwnedDisk disk = Open(_directory))
        {
            using var driver = new LogDriver(disk);
            for (long index = 1; index <= 30; index++)
            {
                driver.Append(index, LogPayload.Of(index, 1000));
            }
        }

        using IOwnedDisk reopened = Open(_directory);
        using var again = new LogDriver(reopened, new SeededRandom(2).Next());
        Assert.That(again.Recovery.Damage, Is.Null);
        Assert.That(again.Replay().All(each => each.Payload.SequenceEqual(LogPayload.Of(each.Index, 1000))), Is.True);
        Assert.That(again.Recovery.LastIndex.Value, Is.EqualTo(30));
    }

    private IOwnedDisk Open(string directory) => Open(directory, isPortable);

    private static IOwnedDisk Open(string directory, bool portably) => portably
        ? PortableDisk.Open(directory, PortableCalls.Synced)
        : LinuxDisk.Open(directory, LinuxFileCalls.Instance);

    private static DiskError ErrorOf(Action action) => Assert.Throws<DiskException>(action)!.Error;
}
