using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Log;
using Keelson.Store.Tests.Tree;
using static Keelson.Store.Tests.Log.HandwrittenLog;

namespace Keelson.Store.Tests.Log;

/// <summary>Which files a replay reads, and what it does if they are not what the scan has seen.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LogReplayTests
{
    private readonly HandwrittenLog _log = new();

    [TestCase(0, new long[] { 1, 2, 3, 4 }, new long[] { 1, 2 })]
    [TestCase(1, new long[] { 2, 3, 4 }, new long[] { 1, 2 })]
    [TestCase(2, new long[] { 3, 4 }, new long[] { 2 })]
    [TestCase(4, new long[0], new long[0])]
    public void Replay_OpensOnlySegmentsWithLaterEntries_AndClosesThem(long after, long[] entries, long[] segments)
    {
        _log.Begin(1);
        _log.Append(1, 2);
        _log.Begin(2);
        _log.Append(3, 4);
        var disk = new WatchedDisk(_log.Disk);
        LogRecovery recovery = _log.Recover(disk: disk);
        List<string> opened = [];
        disk.Opening = opened.Add;
        Assert.That(Replay(recovery, after), Is.EqualTo(entries));
        Assert.That(opened, Is.EqualTo(segments.Select(Name)));
        Assert.That(disk.OpenCount, Is.Zero);
    }

    [Test]
    public void Replay_RecordDamagedSinceTheScan_Throws([Values(0, LogFormat.HeaderBytes)] int offset)
    {
        _log.Begin(1);
        _log.Append(1, 2);
        LogRecovery recovery = _log.Recover();
        _log.Disk.FlipBit(Name(1), (2 * Block) + offset, 0);
        Assert.That(
            () => Replay(recovery, 0),
            Throws.TypeOf<DiskException>().With.Message.EqualTo($"{Name(1)} at 8192: changed between two reads"));
    }

    /// <summary>The only start says which entries came before it, but its watermark cannot be true.</summary>
    [Test]
    public void Replay_NoSegmentInTheChain_HasNoEntries()
    {
        _log.Tail = new LogTail { Next = new SequenceNumber(9), Index = new LogIndex(5), IndexMax = new LogIndex(5) };
        _log.Watermark = 9;
        _log.Begin(2);
        Assert.That(Replay(_log.Recover(older: 5, newest: 5), 0), Is.Empty);
    }

    private static List<long> Replay(LogRecovery recovery, long after)
    {
        List<long> indexes = [];
        using LogReplay replay = recovery.Replay(new LogIndex(after));
        while (replay.TryReadNext(out LogEntryView entry))
        {
            indexes.Add(entry.Index.Value);
        }

        return indexes;
    }
}
