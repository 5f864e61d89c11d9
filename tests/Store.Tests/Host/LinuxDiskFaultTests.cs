using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.Store.Tests.Log;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// The real disk under rare behaviour of the kernel: interrupting signals, short reads and writes, refusals and errors.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
[Category("Long")]
public sealed class LinuxDiskFaultTests
{
    private const int Block = 4096;
    private readonly FaultyFileCalls _calls = new();
    private string _directory = "";

    [SetUp]
    public void CreateDirectory() => _directory = Directory.CreateTempSubdirectory("keelson-").FullName;

    [TearDown]
    public void RemoveDirectory() => Directory.Delete(_directory, recursive: true);

    [TestCase(100)]
    [TestCase(1000)]
    [TestCase(Block)]
    public void File_SignalsAndShortCalls_WritesAndReadsEverything(int bytesMax)
    {
        _calls.Shorten = count => Math.Min(count, bytesMax);
        _calls.Open = _ => _calls.InterruptEvery(3);
        _calls.Read = () => _calls.InterruptEvery(3);
        _calls.Write = _ => _calls.InterruptEvery(3);
        AssertRoundTrip();
    }

    [Test]
    public void FileSystem_WithoutAFastPath_ReportsWhichOne()
    {
        using var disk = LinuxDisk.Open(_directory, _calls);
        Assert.That(disk.FindMissingFastPath(), Is.Null);
        _calls.Open = flags => IsDirect(flags) ? LinuxCalls.InvalidArgument : 0;
        Assert.That(disk.FindMissingFastPath(), Does.Contain("O_DIRECT"));
        _calls.Open = _ => LinuxCalls.InvalidArgument;
        Assert.That(disk.FindMissingFastPath(), Does.Contain("O_DSYNC"));
    }

    [Test]
    public void WriteDurable_WholeSectors_GoPastThePageCache([Values(1, 3, 8, 11)] int sectors)
    {
        var direct = new List<bool>();
        _calls.Write = isDirect =>
        {
            direct.Add(isDirect);
            return 0;
        };
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        int bytes = sectors * disk.SectorBytes;
        NativeBlock memory = NativeBlock.AllocateAligned(bytes, Block);
        LogPayload.Of(1, bytes).CopyTo(memory.Span);
        file.WriteDurable(Block, memory.Span);
        file.WriteDurable(Block, memory.Span[..^1]);
        memory.Free();
        Assert.That(disk.SectorBytes, Is.InRange(512, Block));
        Assert.That(direct, Is.EqualTo(new[] { true, false }), "an unaligned write goes through the page cache");
        Assert.That(ReadAll(file)[Block..], Is.EqualTo(LogPayload.Of(1, bytes)));
    }

    /// <summary>A log segment is filled before its use, and never read.</summary>
    [TestCase(0, true)]
    [TestCase(LinuxCalls.InvalidArgument, false)]
    public void WriteUncached_WholeSectors_GoPastThePageCacheIfTheFileSystemLetsThem(int errno, bool areDirect)
    {
        int direct = 0;
        int cached = 0;
        _calls.Write = isDirect => isDirect ? Count(ref direct, errno) : Count(ref cached, 0);
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        byte[] content = LogPayload.Of(1, 2 * Block);
        NativeBlock memory = NativeBlock.AllocateAligned(content.Length, Block);
        content.CopyTo(memory.Span);
        file.WriteUncached(0, memory.Span);
        file.WriteUncached(memory.Length, memory.Span);
        memory.Free();
        Assert.That((direct, cached), Is.EqualTo(areDirect ? (2, 0) : (1, 2)));
        Assert.That(ReadAll(file), Is.EqualTo((byte[])[.. content, .. content]));
    }

    [Test]
    public void WriteDurable_WholeBlocks_GoPastThePageCacheAsLongAsTheyAreWhole([Values(1000, Block)] int bytesMax)
    {
        var direct = new List<bool>();
        _calls.Shorten = count => Math.Min(count, bytesMax);
        _calls.Write = isDirect =>
        {
            direct.Add(isDirect);
            return 0;
        };
        WriteBlocks(4);
        // open(2) forbids O_DIRECT for a rest that is not a whole number of blocks. It is written through the page
        // cache.
        Assert.That(direct.Count(each => each), Is.EqualTo(bytesMax == Block ? 4 : 1));
        Assert.That(direct[0], Is.True);
    }

    [Test]
    public void WriteDurable_DirectRefusedAtOpen_GoesThroughTheCache()
    {
        int refused = 0;
        _calls.Open = flags => IsDirect(flags) ? Count(ref refused, LinuxCalls.InvalidArgument) : 0;
        AssertRoundTrip();
        Assert.That(refused, Is.EqualTo(1), "direct I/O is requested once per file");
    }

    /// <summary>Some file systems accept the flag and refuse the writes (open(2), O_DIRECT).</summary>
    [Test]
    public void WriteDurable_DirectRefusedAtWrite_GoesThroughTheCache()
    {
        int refused = 0;
        _calls.Write = isDirect => isDirect ? Count(ref refused, LinuxCalls.InvalidArgument) : 0;
        AssertRoundTrip();
        Assert.That(refused, Is.EqualTo(1), "the call is tried once per file");
    }

    [Test]
    public void WriteDurable_WithoutADescriptorForIt_SyncsAfterwards()
    {
        int syncs = 0;
        _calls.Open = flags => (flags & LinuxCalls.DataSync) != 0 ? LinuxCalls.NoSuchFile : 0;
        _calls.Sync = () => Count(ref syncs, 0);
        WriteBlocks(2);
        Assert.That(syncs, Is.EqualTo(1));
    }

    // Goal: a log write never waits for a whole checkpoint, which a single sync would send to the device at once.
    [TestCase(0)]
    [TestCase(LinuxCalls.InvalidArgument)]
    [TestCase(LinuxCalls.NotImplemented)]
    public void Write_ManyBytes_ReachesTheDeviceInPieces(int errno)
    {
        int sent = 0;
        _calls.WriteBack = () => Count(ref sent, errno);
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        byte[] piece = LogPayload.Of(1, 400_000);
        for (int number = 0; number < 9; number++)
        {
            file.Write((long)number * piece.Length, piece);
        }

        Assert.That(sent, Is.EqualTo(3));
        Assert.That(ReadAll(file)[^piece.Length..], Is.EqualTo(piece));
    }

    [Test]
    public void Write_DeviceRefusesAPiece_Fails()
    {
        _calls.WriteBack = () => FaultyFileCalls.InputOutput;
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        Assert.That(
            () => file.Write(0, new byte[1 << 20]),
            Throws.InstanceOf<DiskException>().With.Property(nameof(DiskException.Error)).EqualTo(DiskError.Failed));
    }

    // Goal: if connections use all file descriptors when the log needs its next file, the log waits and the store does
    // not stop.
    [TestCase(LinuxCalls.ProcessFilesFull)]
    [TestCase(LinuxCalls.SystemFilesFull)]
    public void Open_WithoutAFreeDescriptor_WaitsForOne(int errno)
    {
        int refused = 0;
        _calls.Open = _ => refused < 3 ? Count(ref refused, errno) : 0;
        AssertRoundTrip();
        Assert.That(refused, Is.EqualTo(3));
    }

    [TestCase(LinuxCalls.NoSpace, DiskError.Full)]
    [TestCase(LinuxCalls.QuotaExceeded, DiskError.Full)]
    [TestCase(FaultyFileCalls.InputOutput, DiskError.Failed)]
    [TestCase(LinuxCalls.InvalidArgument, DiskError.Failed)]
    public void Calls_Refused_FailWithTheirReason(int errno, DiskError error)
    {
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        _calls.Write = _ => errno;
        _calls.Read = () => errno;
        _calls.Sync = () => errno;
        _calls.Open = _ => errno;
        Action[] actions =
        [
            () => file.Write(0, [1]), () => file.WriteDurable(0, [1]), () => file.Read(0, new byte[1]), file.Sync,
            () => disk.Open("b", DiskOpenMode.New),
        ];
        foreach (Action action in actions)
        {
            DiskException exception = Assert.Throws<DiskException>(action)!;
            Assert.That(exception.Error, Is.EqualTo(error));
            Assert.That(exception.Message, Does.Contain($"(errno {errno})"));
        }
    }

    /// <summary>
    /// After a failed sync, the kernel may have dropped the pages. A second sync would report success wrongly.
    /// </summary>
    [TestCase(LinuxCalls.Interrupted)]
    [TestCase(FaultyFileCalls.InputOutput)]
    public void Sync_Fails_IsNotTriedAgain(int errno)
    {
        int syncs = 0;
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        _calls.Sync = () => Count(ref syncs, errno);
        Assert.Throws<DiskException>(file.Sync);
        Assert.That(syncs, Is.EqualTo(1));
    }

    [Test]
    public void Write_ToADeviceThatIsFull_IsFull()
    {
        using var file = new LinuxDiskFile("/dev/full", LinuxCalls.ReadWrite, "full", 512, LinuxFileCalls.Instance);
        Assert.That(
            Assert.Throws<DiskException>(() => file.Write(0, new byte[10]))!.Error, Is.EqualTo(DiskError.Full));
    }

    /// <summary>
    /// The whole store works as usual while its system calls are interrupted and shortened all the time.
    /// </summary>
    [Test]
    public async Task Store_SignalsAndShortCalls_KeepsEverything()
    {
        _calls.Shorten = count => count > Block ? count - Block : count;
        _calls.Read = () => _calls.InterruptEvery(5);
        _calls.Write = _ => _calls.InterruptEvery(5);
        await using (KeyValueStore store = Open(static _ => { }))
        {
            Assert.That(await PutUntilItFailsAsync(store, 3000), Is.EqualTo(3000));
        }

        await AssertHoldsAsync(3000);
    }

    /// <summary>
    /// A write or sync fails, in the log or in a checkpoint. The store stops with that error and acknowledges nothing
    /// more. When the disk works again, every acknowledged write exists.
    /// </summary>
    [Test]
    public async Task Store_DiskFails_StopsAndLosesNothing(
        [Values] bool isSync, [Values(LinuxCalls.NoSpace, FaultyFileCalls.InputOutput)] int errno)
    {
        var failed = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        int answered;
        await using (KeyValueStore store = Open(exception => failed.TrySetResult(exception)))
        {
            answered = await PutUntilItFailsAsync(store, 300);
            Assert.That(answered, Is.EqualTo(300));
            if (isSync)
            {
                _calls.Sync = () => errno;
            }
            else
            {
                _calls.Write = _ => errno;
            }

            // A failed write shows at the next log write, and a failed sync at the next checkpoint.
            answered = await PutUntilItFailsAsync(store, int.MaxValue);
            Exception exception = await failed.Task.WaitAsync(TestWait.Limit);
            DiskError expected = errno == LinuxCalls.NoSpace ? DiskError.Full : DiskError.Failed;
            Assert.That((exception as DiskException)?.Error, Is.EqualTo(expected), exception.Message);
        }

        await AssertHoldsAsync(answered);
    }

    private static bool IsDirect(int flags) => (flags & LinuxCalls.Direct) != 0;

    private static int Count(ref int count, int errno)
    {
        count++;
        return errno;
    }

    private void WriteBlocks(int blocks)
    {
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("blocks", DiskOpenMode.New);
        WriteBlocks(file, 0, blocks);
        Assert.That(ReadAll(file), Is.EqualTo(LogPayload.Of(1, blocks * Block)));
    }

    private void AssertRoundTrip()
    {
        using var disk = LinuxDisk.Open(_directory, _calls);
        using IDiskFile file = disk.Open("a", DiskOpenMode.New);
        WriteBlocks(file, 0, 3);
        WriteBlocks(file, 3, 2);
        file.Write(5 * Block, LogPayload.Of(2, 5000));
        file.WriteDurable((5 * Block) + 5000, LogPayload.Of(3, 5000));
        byte[] bytes = ReadAll(file);
        Assert.That(bytes[..(3 * Block)], Is.EqualTo(LogPayload.Of(1, 3 * Block)));
        Assert.That(bytes[(3 * Block)..(5 * Block)], Is.EqualTo(LogPayload.Of(1, 2 * Block)));
        Assert.That(bytes[(5 * Block)..^5000], Is.EqualTo(LogPayload.Of(2, 5000)));
        Assert.That(bytes[^5000..], Is.EqualTo(LogPayload.Of(3, 5000)));
    }

    /// <summary>Writes from memory with the alignment that O_DIRECT requires.</summary>
    private static void WriteBlocks(IDiskFile file, int first, int blocks)
    {
        NativeBlock memory = NativeBlock.AllocateAligned(blocks * Block, Block);
        LogPayload.Of(1, blocks * Block).CopyTo(memory.Span);
        file.WriteDurable(first * Block, memory.Span);
        memory.Free();
    }

    private static byte[] ReadAll(IDiskFile file)
    {
        var bytes = new byte[file.Length];
        Assert.That(file.Read(0, bytes), Is.EqualTo(bytes.Length));
        return bytes;
    }

    private KeyValueStore Open(Action<Exception> failed) => KeyValueStore.Open(
        LinuxDisk.Open(_directory, _calls),
        new StoreOptions
        {
            LogSegmentBytes = 4 << 20,
            Failed = failed,
            Tuning = EngineTuning.Default with { CheckpointRequests = 500 },
        });

    /// <summary>Puts one key after the other. Returns the number of acknowledged puts in all.</summary>
    private static async Task<int> PutUntilItFailsAsync(KeyValueStore store, int count)
    {
        int answered = (int)store.Revision.Value - 1;
        try
        {
            for (; answered < count; answered++)
            {
                await store.PutAsync($"key-{answered}", $"value-{answered}");
            }
        }
        catch (StoreException exception) when (exception.Error == StoreError.Stopped)
        {
            Assert.That(exception.InnerException, Is.InstanceOf<DiskException>());
        }

        return answered;
    }

    private async Task AssertHoldsAsync(int answered)
    {
        await using KeyValueStore again =
            KeyValueStore.Open(_directory, new StoreOptions { LogSegmentBytes = 4 << 20 });
        Assert.That(again.Revision.Value, Is.InRange(answered + 1, answered + 2));
        for (int index = 0; index < answered; index++)
        {
            Assert.That(again.Get($"key-{index}")?.Value.ToString(), Is.EqualTo($"value-{index}"));
        }
    }
}
