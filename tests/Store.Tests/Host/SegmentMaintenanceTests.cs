using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;
using Keelson.Store.Tests.Log;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: the next log segment is written in small steps, and yet no commit waits for it.</summary>
public sealed class SegmentMaintenanceTests
{
    private const int SegmentBytes = 1 << 20;
    private const int StepBytes = 32 << 10;

    private SimulatedDisk _disk = null!;
    private LogDriver _log = null!;
    private SegmentMaintenance _segments = null!;
    private bool _fits;

    [SetUp]
    public void BeginPrewriting()
    {
        (_disk, _fits) = (new SimulatedDisk(new SeededRandom(1)), true);
        _log = new LogDriver(_disk, segmentBytes: 4 * SegmentBytes);
        _segments = new SegmentMaintenance(_disk, _ => _fits, new ManualClock()) { StepBytes = StepBytes };
        _log.Append(1, new byte[100]);
        Step();
    }

    [TearDown]
    public void Close() => _log.Dispose();

    [Test]
    public void Segment_OfAQuietLog_IsWrittenInSteps()
    {
        for (int filled = StepBytes; filled < SegmentBytes; filled += StepBytes)
        {
            Assert.That(Read(LogSegmentName.OfPrewrite(2)), Has.Length.EqualTo(filled));
            Step();
        }

        AssertIsReady();
    }

    [Test]
    public void Segment_OfABusyLog_IsReadyWhenHalfOfTheCurrentOneIsUsed()
    {
        _log.Append(2, new byte[SegmentBytes / 2]);
        Step();
        AssertIsReady();
    }

    [Test]
    public void Segment_ThatARecordWaitsFor_IsFinishedAtOnce()
    {
        Assert.That(_log.Appender.HasSpace(SegmentBytes - (2 * LogOptions.BlockBytes)), Is.False);
        Step();
        AssertIsReady();
    }

    [Test]
    public void Segment_WhenTheDiskFillsMeanwhile_IsRemoved_AndBegunAgain([Values] bool isForeseen)
    {
        (_fits, _disk.CapacityBytes) = (!isForeseen, SegmentBytes + StepBytes);
        Step();
        Assert.That(_segments.IsOutOfSpace);
        Assert.That(_disk.List().Where(LogSegmentName.IsPrewrite), Is.Empty);

        (_fits, _disk.CapacityBytes) = (true, long.MaxValue);
        _log.Append(2, new byte[SegmentBytes / 2]);
        Step();
        AssertIsReady();
    }

    private void Step()
    {
        _segments.Exchange(_log.Appender);
        _segments.Run();
    }

    private void AssertIsReady()
    {
        byte[] pattern = new byte[SegmentBytes];
        LogPattern.Fill(pattern, 2);
        Assert.That(Read(LogSegmentName.Of(2)).SequenceEqual(pattern));
        Assert.That(_segments.IsPrewriting, Is.False);
    }

    private byte[] Read(string name)
    {
        using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
