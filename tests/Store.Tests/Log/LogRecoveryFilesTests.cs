using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Simulation.Disk;
using Keelson.Store.Log;
using static Keelson.Store.Tests.Log.HandwrittenLog;

namespace Keelson.Store.Tests.Log;

/// <summary>What recovery does to the files of an undamaged log, and in which segment it continues.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LogRecoveryFilesTests
{
    private readonly HandwrittenLog _log = new();

    [Test]
    public void Open_InvalidOptions_ThrowsBeforeItTouchesTheDisk()
    {
        var options = new LogOptions { SegmentBytes = Block };
        Assert.That(() => LogRecovery.Open(_log.Disk, options, default), Throws.TypeOf<InvariantException>());
        Assert.That(_log.Disk.Calls, Is.Zero);
    }

    [Test]
    public void Open_AfterACrash_RewritesExactlyTheWritesThatNoWatermarkProves()
    {
        _log.Begin(1);
        _log.Watermark = 1;
        _log.Append(1);
        _log.Write(_log.Entry(2) with { Flags = 0 }, [1]);
        _log.Write(_log.Entry(3), new byte[Block]);

        // This proves the start and the first entry, but not the write of two blocks that follows them.
        _log.Watermark = 2;
        _log.Append(4);
        IReadOnlyList<DiskCall> changes = _log.WatchChanges();
        _log.Recover();
        Assert.That(
            changes.Where(call => call.File == Name(1)).Select(call => (call.Kind, call.Offset, call.Length)),
            Is.EqualTo(new (DiskCallKind, long, long)[]
            {
                (DiskCallKind.WriteDurable, 2 * Block, 2 * Block),
                (DiskCallKind.WriteDurable, 4 * Block, Block),
            }));
    }

    [Test]
    public void Open_CleanStopWithTwoSegmentsNeeded_ChangesNothingAndKnowsAllFiles()
    {
        WriteSegments(3);
        _log.StopCleanly();
        IReadOnlyList<DiskCall> changes = _log.WatchChanges();
        LogAppender appender = _log.Recover(older: 1, newest: 1).Appender!;
        Assert.That(changes, Is.Empty);
        Assert.That(appender.FirstSegment, Is.EqualTo(2));
        Assert.That(appender.FileBytes, Is.EqualTo(3 * 8 * Block), "the first segment can be recycled");
    }

    /// <summary>Nothing was searched after a clean stop, so even a segment with only its start is not reused.</summary>
    [Test]
    public void Open_CleanStopWithThreeSegmentsNeeded_RemovesTheMarkerFirstAndBeginsAFourth()
    {
        WriteSegments(2);
        _log.Begin(3);
        _log.StopCleanly();
        IReadOnlyList<DiskCall> changes = _log.WatchChanges();
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(4));
        Assert.That((changes[0].Kind, changes[0].File), Is.EqualTo((DiskCallKind.Delete, "log-end")));
        Assert.That(changes[1].Kind, Is.EqualTo(DiskCallKind.SyncNames));
    }

    [TestCase(16 * Block, 2)]
    [TestCase(17 * Block, 3)]
    public void Open_LastSegmentHasOnlyItsStart_BeginsItAgainUnlessItIsTooLarge(int bytes, long current)
    {
        WriteSegments(1);
        _log.Begin(2, bytes);
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(current));
    }

    /// <summary>A torn rewrite of that start would leave no log at all.</summary>
    [Test]
    public void Open_OnlySegmentHasOnlyItsStart_BeginsAnother()
    {
        _log.Begin(1);
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(2));
    }

    [Test]
    public void Open_RecordsCutOffBehindTheLastStart_BeginsAnotherSegment([Values(1, 2)] int records)
    {
        WriteSegments(1);
        _log.Begin(2);
        _log.Lose(2);
        for (int count = 0; count < records; count++)
        {
            _log.Append(3 + count);
        }

        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(3));
    }

    /// <summary>A process that dies again and again while starting must not use up a segment each time.</summary>
    [Test]
    public void Open_RecordsCutOffInAnEarlierSegment_BeginsTheLastAgain()
    {
        WriteSegments(1);
        LogTail cut = _log.Tail;
        _log.Lose(2);
        _log.Append(3, 4);
        _log.Tail = cut;
        _log.Begin(2);
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(2));
    }

    /// <summary>Its hash shows that the record is not from a write that was in flight behind this start.</summary>
    [Test]
    public void Open_NextRecordOfAnotherChainBehindTheLastStart_BeginsTheLastAgain()
    {
        WriteSegments(1);
        _log.Begin(2);
        _log.Write(_log.Entry(2) with { PreviousHash = 1 }, [1]);
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(2));
    }

    [TestCase(3 * Block, 3)]
    [TestCase(4 * Block, 2)]
    [TestCase((4 * Block) + 512, 3)]
    [TestCase(16 * Block, 2)]
    [TestCase(17 * Block, 3)]
    public void Open_PreparedSegment_IsUsedIfItsSizeIsAllowedAndDeletedOtherwise(int bytes, long current)
    {
        WriteSegments(1);
        _log.Prepare(2, bytes);
        Assert.That(CurrentSegment(_log.Recover()).Number, Is.EqualTo(current));
        Assert.That(_log.Segments, Is.EqualTo(new[] { 1, current }));
    }

    /// <summary>Records name their segment, so under a new number the old ones can never become valid.</summary>
    [Test]
    public void Open_SegmentBegunBehindALostRecord_IsUsedUnderANewNumber()
    {
        WriteSegments(1);
        _log.Lose(2);
        _log.Begin(2, 5 * Block);
        LogSegment current = CurrentSegment(_log.Recover());
        Assert.That((current.Number, current.Bytes), Is.EqualTo((3L, 5 * Block)));
        Assert.That(_log.Segments, Is.EqualTo(new long[] { 1, 3 }));
    }

    [TestCase(100, 8)]
    [TestCase(13, 6)]
    [TestCase(5, 4)]
    public void Open_NoSegmentPrepared_MakesOneLikeTheLastWithinHalfOfTheFreeSpace(int freeBlocks, int blocks)
    {
        WriteSegments(1);
        _log.Disk.FreeBytesMax = freeBlocks * Block;
        Assert.That(CurrentSegment(_log.Recover()).Bytes, Is.EqualTo(blocks * Block));
    }

    [Test]
    public void Open_OnlyAnUnusableFile_BeginsALogOfTheFirstSize()
    {
        _log.Prepare(1, Block);
        Assert.That(CurrentSegment(_log.Recover()).Bytes, Is.EqualTo(Options.FirstSegmentBytes));
        Assert.That(_log.Segments, Is.EqualTo(new long[] { 2 }));
    }

    /// <summary>A segment is needed until the highest index in it is applied, even if that one was replaced.</summary>
    [Test]
    public void Open_LogWasTruncated_NextSegmentRemembersTheHighestIndex()
    {
        _log.Begin(1);
        _log.Append(1, 2, 3, 2);
        LogRecovery recovery = _log.Recover();
        Assert.That(recovery.LastIndex, Is.EqualTo(new LogIndex(2)));
        Assert.That(CurrentSegment(recovery).IndexMaxBefore, Is.EqualTo(new LogIndex(3)));
    }

    private static LogSegment CurrentSegment(LogRecovery recovery)
    {
        Assert.That(recovery.Damage, Is.Null);
        return recovery.Appender!.Outline.Segments[^1];
    }

    /// <summary>Each segment has one entry, whose index is the segment's number.</summary>
    private void WriteSegments(int count)
    {
        for (long number = 1; number <= count; number++)
        {
            _log.Begin(number);
            _log.Append(number);
        }
    }
}
