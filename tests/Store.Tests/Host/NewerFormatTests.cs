using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Tests.Log;
using NUnit.Framework.Constraints;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Goal: a store that a newer program wrote is neither taken for a damaged one nor opened without its newest writes.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class NewerFormatTests : IDisposable
{
    private readonly string _parent = Directory.CreateTempSubdirectory("keelson-newer-").FullName;

    private static StoreOptions Options => new() { Failed = static _ => { } };

    /// <summary>The directory of a store that was killed, and before that stopped once.</summary>
    private string Killed => Path.Combine(_parent, "killed");

    private string Stopped => Path.Combine(_parent, "stopped");

    [SetUp]
    public async Task Fill()
    {
        await using (KeyValueStore store = KeyValueStore.Open(Stopped, Options))
        {
            await store.PutAsync("a", "1");
        }

        await using (KeyValueStore store = KeyValueStore.Open(Stopped, Options))
        {
            await store.PutAsync("a", "2");
            await store.PutAsync("a", "3");
            Directory.CreateDirectory(Killed);
            // The running store may rename the files that are left out.
            foreach (string name in Files(Stopped).Where(
                static name => !LogSegmentName.IsPrewrite(name) && LogReach.NumberOf(name) == 0))
            {
                File.Copy(Path.Combine(Stopped, name), Path.Combine(Killed, name));
            }
        }
    }

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Test]
    public void Open_OfANewerRoot_DoesNotFallBackToTheOlderOne([Values] bool both)
    {
        string newest = NewestRoot(Stopped);
        RaiseRoot(Stopped, newest);
        if (both)
        {
            RaiseRoot(Stopped, newest == "root-0" ? "root-1" : "root-0");
        }

        AssertIsNamed(Stopped, newest);
    }

    /// <summary>A newer program that went back has written a root of this format last.</summary>
    [Test]
    public void Open_OfAnOlderRootInANewerFormat_UsesTheNewestOne()
    {
        RaiseRoot(Stopped, NewestRoot(Stopped) == "root-0" ? "root-1" : "root-0");
        using KeyValueStore store = KeyValueStore.Open(Stopped, Options);
        Assert.That($"{store.Get("a")?.Value}", Is.EqualTo("3"));
    }

    [Test]
    public void Open_OfARootWithAFlippedVersion_UsesTheOtherOne()
    {
        Change(Killed, NewestRoot(Killed), static bytes => bytes[RootLayout.VersionOffset] ^= 2);
        using KeyValueStore store = KeyValueStore.Open(Killed, Options);
        Assert.That($"{store.Get("a")?.Value}", Is.EqualTo("3"));
    }

    /// <summary>A newer server raises only this version when older programs would misread its directory.</summary>
    [Test]
    public void Open_OfANewerServersDirectory_NamesItsIdentity([Values(2, 5, 6)] int version)
    {
        byte[] identity = new byte[40];
        BinaryPrimitives.WriteUInt32LittleEndian(identity, IdentityHeader.Magic);
        identity[IdentityHeader.VersionOffset] = (byte)version;
        BinaryPrimitives.WriteUInt32LittleEndian(
            identity.AsSpan(IdentityHeader.ChecksumOffset),
            Crc32C.Compute(identity.AsSpan(IdentityHeader.VersionOffset)));
        File.WriteAllBytes(Path.Combine(Stopped, IdentityHeader.FileName), identity);
        Assert.That(
            () => KeyValueStore.Open(Stopped, Options).Dispose(),
            version <= FileFormat.Identity.Newest
                ? Throws.Nothing
                : Throws.TypeOf<StoreVersionException>().With.Message.StartsWith("identity was written by a newer"));
    }

    /// <summary>The segment's start, then each record behind it: none may pass for the end of the log.</summary>
    [Test]
    public void Open_OfANewerLogRecord_DoesNotCutTheLogThere()
    {
        string segment = LastSegment();
        byte[] sound = File.ReadAllBytes(Path.Combine(Killed, segment));
        List<int> offsets = Records(sound);
        Assert.That(offsets, Has.Count.GreaterThan(2));
        foreach (int offset in offsets)
        {
            Change(Killed, segment, bytes => RaiseRecord(bytes.AsSpan(offset)));
            AssertIsNamed(Killed, segment);
            File.WriteAllBytes(Path.Combine(Killed, segment), sound);
        }
    }

    /// <summary>A newer program begins a segment, as every start does, and acknowledges what it writes there.</summary>
    [Test]
    public void Open_OfALogThatANewerProgramContinued_LosesNothing()
    {
        string segment = LastSegment();
        Change(Killed, segment, static bytes => Records(bytes).ForEach(offset => RaiseRecord(bytes.AsSpan(offset))));
        AssertIsNamed(Killed, segment);
    }

    [Test]
    public void Open_AfterANewerProgramStopped_NamesItsMark()
    {
        Change(Stopped, CleanShutdownMarker.FileName, static bytes => RaiseRecord(bytes));
        Assert.That(() => KeyValueStore.Open(Stopped, Options), Names(CleanShutdownMarker.FileName));
    }

    /// <summary>Otherwise a client could keep a store from starting by what it puts.</summary>
    [Test]
    public void Open_BehindTheLogAValueThatLooksLikeANewerRecord_Succeeds()
    {
        string segment = LastSegment();
        Assert.That(LogSegmentName.TryParse(segment, out long number), Is.True);
        Change(Killed, segment, bytes =>
        {
            int last = Records(bytes)[^1];
            LogRecordHeader.TryRead(bytes.AsSpan(last), out LogRecordHeader header);
            Span<byte> behind = bytes.AsSpan(LogFormat.AlignBlock(header.NextOffset(last)));
            header = new LogRecordHeader { Kind = LogRecordKind.Watermark, Segment = number, Sequence = new(99) };
            header.WriteTo(behind);
            RaiseRecord(behind);
        });
        using KeyValueStore store = KeyValueStore.Open(Killed, Options);
        Assert.That($"{store.Get("a")?.Value}", Is.EqualTo("3"));
    }

    [Test]
    public void Read_OfANewerHistorySegment_NamesIt()
    {
        string segment = Directory.EnumerateFiles(Stopped, "history-*").Select(Path.GetFileName).First()!;
        Change(Stopped, segment, static bytes =>
        {
            Span<byte> header = bytes.AsSpan(0, HistorySegmentLayout.HeaderBytes);
            header[HistorySegmentLayout.VersionOffset] = (byte)(FileFormat.History.Newest + 1);
            byte[] covered =
            [
                .. header[HistorySegmentLayout.VersionOffset..HistorySegmentLayout.ChecksumOffset],
                .. header[HistorySegmentLayout.SegmentOffset..],
            ];
            BinaryPrimitives.WriteUInt32LittleEndian(
                header[HistorySegmentLayout.ChecksumOffset..], Crc32C.Compute(covered));
        });
        Assert.That(ReadAll, Throws.TypeOf<StoreVersionException>().With.Message.StartsWith(segment));
    }

    [Test]
    public void Read_OfAHistorySegmentWithAFlippedVersion_IsDamage()
    {
        string segment = Directory.EnumerateFiles(Stopped, "history-*").Select(Path.GetFileName).First()!;
        for (int bit = 0; bit < 32; bit++)
        {
            int offset = HistorySegmentLayout.VersionOffset + (bit / 8);
            Change(Stopped, segment, bytes => bytes[offset] ^= (byte)(1 << (bit % 8)));
            Assert.That(ReadAll, Throws.TypeOf<StoreDamageException>());
            Change(Stopped, segment, bytes => bytes[offset] ^= (byte)(1 << (bit % 8)));
        }
    }

    [Test]
    public void Open_OfANewerBatch_AppliesNothingOfIt()
    {
        var disk = new MemoryDisk();
        var writer = new BatchWriter();
        writer.Finish(0);
        byte[] batch = writer.Payload.ToArray();
        using (var log = new LogDriver(disk))
        {
            log.Append(1, batch);
            batch[BatchLayout.VersionOffset] = (byte)(FileFormat.Batch.Newest + 1);
            log.Append(2, batch);
        }

        Assert.That(
            () => KeyValueStore.Open(disk, Options),
            Throws.TypeOf<StoreVersionException>().With.Message.StartsWith("entry 2 of the log was written by"));
    }

    private void ReadAll()
    {
        using KeyValueStore store = KeyValueStore.Open(Stopped, Options);
        store.Get("a");
    }

    private string LastSegment() => Directory.EnumerateFiles(Killed, "log-*").Select(Path.GetFileName)
        .Order(StringComparer.Ordinal)
        .Last(name => LogRecordHeader.TryRead(File.ReadAllBytes(Path.Combine(Killed, name!)), out _))!;

    /// <summary>Where the segment's records begin.</summary>
    private static List<int> Records(byte[] segment)
    {
        List<int> offsets = [];
        int offset = 0;
        while (LogRecordHeader.TryRead(segment.AsSpan(offset), out LogRecordHeader header))
        {
            offsets.Add(offset);
            offset = header.NextOffset(offset);
        }

        return offsets;
    }

    private static string NewestRoot(string directory)
    {
        using IOwnedDisk disk = RealDisk.Open(directory);
        return RootSlots.FileName(RootSlots.Read(disk)[0].Sequence);
    }

    private static void RaiseRoot(string directory, string file) => Change(directory, file, static bytes =>
    {
        bytes[RootLayout.VersionOffset] = (byte)(FileFormat.Root.Newest + 1);
        uint checksum = Crc32C.Compute(bytes.AsSpan(0, RootLayout.HeaderChecksumOffset));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(RootLayout.HeaderChecksumOffset), checksum);
    });

    private static void RaiseRecord(Span<byte> record)
    {
        record[LogFormat.VersionOffset]++;
        BinaryPrimitives.WriteUInt32LittleEndian(
            record[LogFormat.HeaderChecksumOffset..],
            Crc32C.Compute(record[LogFormat.HeaderChecksumStart..LogFormat.HeaderBytes]));
    }

    private static void Change(string directory, string file, Action<byte[]> change)
    {
        string path = Path.Combine(directory, file);
        byte[] bytes = File.ReadAllBytes(path);
        change(bytes);
        File.WriteAllBytes(path, bytes);
    }

    /// <summary>The store and the tools name the file, and change nothing.</summary>
    private static void AssertIsNamed(string directory, string file)
    {
        Dictionary<string, byte[]> before = Read(directory);
        Assert.That(() => KeyValueStore.Open(directory, Options), Names(file));
        Assert.That(() => Verify(directory), Names(file));
        Assert.That(Read(directory), Is.EqualTo(before));
    }

    private static EqualStringConstraint Names(string file)
    {
        int known = RootSlots.IsFileName(file) ? FileFormat.Root.Newest : FileFormat.Log.Newest;
        return Throws.TypeOf<StoreVersionException>().With.Message.EqualTo(
            $"{file} was written by a newer Keelson: format {known + 1}; this one reads up to {known}. "
            + "Use the newer one, or restore a backup with this one");
    }

    private static void Verify(string directory)
    {
        using IOwnedDisk disk = RealDisk.Open(directory);
        StoreVerification.Run(disk, static _ => { });
    }

    private static Dictionary<string, byte[]> Read(string directory) =>
        Files(directory).ToDictionary(static name => name, name => File.ReadAllBytes(Path.Combine(directory, name)));

    private static IEnumerable<string> Files(string directory) => Directory.GetFiles(directory)
        .Select(static file => Path.GetFileName(file)).Where(static name => name != RealDisk.LockName);
}
