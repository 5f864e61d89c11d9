using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;

namespace Keelson.Store.Tests.Log;

/// <summary>A small log takes little space; one that is written to gets larger segments.</summary>
public sealed class LogGrowthTests
{
    private const int SegmentBytes = 1 << 20;
    private const int FirstSegmentBytes = SegmentBytes / 4;

    private SimulatedDisk _disk = null!;

    [SetUp]
    public void CreateDisk() => _disk = new SimulatedDisk(new SeededRandom(1));

    [Test]
    public void Open_AgainAndAgainWithOneEntryEach_StaysSmall()
    {
        for (int start = 0; start < 20; start++)
        {
            using var driver = new LogDriver(
                _disk, (ulong)start + 1, older: start, newest: start, segmentBytes: SegmentBytes);
            driver.Append(start + 1, LogPayload.Of(start + 1, 100));
            driver.Idle();
        }

        Assert.That(LogSizes(), Is.All.EqualTo(FirstSegmentBytes));
        Assert.That(LogSizes(), Has.Length.LessThan(6), "unneeded segments go");
    }

    [Test]
    public void Append_ManyEntries_DoublesSegmentsUpToTheMaximum()
    {
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        for (long index = 1; index <= 1000; index++)
        {
            driver.Append(index, LogPayload.Of(index, 3000));
            driver.RunSegmentWork();
        }

        // The first two are prepared before anything is known about the log's growth.
        int[] expected = [256, 256, 512, 1024, 1024, 1024, 1024];
        Assert.That(LogSizes().Select(static size => size >> 10), Is.EqualTo(expected));
    }

    /// <summary>Each entry takes a block, so a first segment holds 63.</summary>
    [TestCase(40, 256)]
    [TestCase(20, 512)]
    [TestCase(10, 1024)]
    public void Append_AtASteadyPace_GrowsSegmentsUntilOneLastsTwoSeconds(int gapMilliseconds, int expectedKiB)
    {
        var clock = new ManualClock();
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        var segments = new SegmentMaintenance(_disk, static _ => true, clock);
        for (long index = 1; index <= 700; index++)
        {
            driver.Append(index, LogPayload.Of(index, 100));
            segments.Exchange(driver.Appender);
            segments.Run();
            clock.Advance(gapMilliseconds);
        }

        Assert.That(LogSizes().Max() >> 10, Is.EqualTo(expectedKiB));
    }

    [Test]
    public void Reclaim_OfSmallSegments_RetainsAsManyBytesAsOfLargeOnes()
    {
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        driver.Appender.IsSlow = true;
        for (long index = 1; index <= 700; index++)
        {
            driver.Append(index, LogPayload.Of(index, 100));
        }

        driver.Appender.Reclaim(new LogIndex(700), LogRetention.None with { Segments = 2 });
        Assert.That(driver.Appender.SegmentsInUse, Is.EqualTo(2 * SegmentBytes / FirstSegmentBytes));
    }

    [Test]
    public void HasRoom_RecordLargerThanTheNextSegment_GetsALargeEnoughOne()
    {
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        int largest = SegmentBytes - LogOptions.BlockBytes - LogFormat.HeaderBytes;
        driver.Append(1, LogPayload.Of(1, largest));
        driver.Append(2, LogPayload.Of(2, 100_000));
        driver.Append(3, LogPayload.Of(3, largest));
        Assert.That(driver.Acknowledged, Is.EqualTo(3));
        using var again = new LogDriver(_disk, incarnation: 2, segmentBytes: SegmentBytes);
        Assert.That(again.Replay().Select(static entry => entry.Payload.Length), Is.EqualTo(
            new[] { largest, 100_000, largest }));
    }

    /// <summary>While a full disk had no other segment, the commit loop asked a thousand times a second.</summary>
    [Test]
    public void NeedsWatermark_LastSegmentFull_WaitsForTheNextOne()
    {
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        // The first entry uses the prepared segment up, to its last byte.
        driver.Append(1, LogPayload.Of(1, FirstSegmentBytes - LogOptions.BlockBytes - LogFormat.HeaderBytes));
        Assert.That(driver.Appender.NeedsWatermark, Is.False);
        driver.RunSegmentWork();
        Assert.That(driver.Appender.NeedsWatermark, Is.True);
    }

    /// <summary>A segment that was to be recycled when the program ended stayed until the next write.</summary>
    [Test]
    public void Shrink_WorkThatNobodyDid_LeavesOneSegment()
    {
        using var driver = new LogDriver(_disk, segmentBytes: SegmentBytes);
        long last = 0;
        while (driver.Appender.SegmentsInUse < 4)
        {
            driver.Append(++last, LogPayload.Of(last, FirstSegmentBytes / 2));
        }

        driver.Idle();
        driver.Appender.Reclaim(new LogIndex(last));
        driver.Append(++last, LogPayload.Of(last, SegmentBytes / 2));
        Assert.That(driver.Appender.TakeSegmentWork()?.Kind, Is.Not.Null.And.Not.EqualTo(LogSegmentWorkKind.Prewrite));
        driver.Appender.Shrink(_disk);
        Assert.That(LogSizes(), Is.EqualTo(new[] { LogOptions.SegmentBytesMin }));
    }

    /// <summary>
    /// A start may find several unused segments. One that is passed over must be gone before a later one is written to:
    /// recovery would take it for the end of the log.
    /// </summary>
    [Test]
    public void HasRoom_SmallSegmentBeforeALargeOne_LeavesNoGapInTheLog()
    {
        using (var first = new LogDriver(_disk, segmentBytes: SegmentBytes))
        {
            first.Append(1, LogPayload.Of(1, 100));
        }

        foreach ((int number, int bytes) in new[] { (3, FirstSegmentBytes), (4, SegmentBytes) })
        {
            new LogSegmentWork(LogSegmentWorkKind.Prewrite, number, 0, bytes).Run(_disk);
        }

        using (var second = new LogDriver(_disk, incarnation: 2, segmentBytes: SegmentBytes))
        {
            second.Append(2, LogPayload.Of(2, 3 * FirstSegmentBytes));
            second.Append(3, LogPayload.Of(3, 100));
        }

        using var third = new LogDriver(_disk, incarnation: 3, segmentBytes: SegmentBytes);
        Assert.That(third.Recovery.Damage, Is.Null);
        Assert.That(third.Replay(), Has.Count.EqualTo(3));
    }

    [Test]
    public void Recycle_AFreeSegmentThatWasShortened_HasItsFullSizeAgain()
    {
        const int Bytes = 4 * LogOptions.BlockBytes;
        new LogSegmentWork(LogSegmentWorkKind.Prewrite, 1, 0, Bytes).Run(_disk);
        using (IDiskFile free = _disk.Open(LogSegmentName.Of(1), DiskOpenMode.Existing))
        {
            free.Truncate(LogOptions.BlockBytes + 1);
            free.Sync();
        }

        new LogSegmentWork(LogSegmentWorkKind.Recycle, 2, 1, Bytes).Run(_disk);
        _disk.Crash(static _ => Survival.Lost);
        using IDiskFile recycled = _disk.Open(LogSegmentName.Of(2), DiskOpenMode.Existing);
        Assert.That(recycled.Length, Is.EqualTo(Bytes));
    }

    private long[] LogSizes() => [.. _disk.List().Where(static name => LogSegmentName.TryParse(name, out _)).Select(
        name =>
        {
            using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
            return file.Length;
        })];
}
