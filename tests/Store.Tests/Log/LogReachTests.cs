using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Store.Log;

namespace Keelson.Store.Tests.Log;

/// <summary>The file whose name says which segment the log has reached.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LogReachTests
{
    private readonly HandwrittenLog _log = new();

    [Test]
    public void Advance_LaterSegments_KeepsOneFileThatNamesTheLast()
    {
        Assert.That(LogReach.TryAdvance(_log.Disk, 2), Is.True);
        Assert.That(_log.Disk.List(), Is.EqualTo(new[] { "reached-log-0000000000000002" }));
        Assert.That(LogReach.TryAdvance(_log.Disk, 26), Is.True);
        Assert.That(_log.Disk.List(), Is.EqualTo(new[] { "reached-log-000000000000001a" }));
    }

    [Test]
    public void Advance_SegmentReachedAlready_ChangesNothing([Values(1, 2)] long segment)
    {
        _log.MarkReached(2);
        IReadOnlyList<DiskCall> changes = _log.WatchChanges();
        Assert.That(LogReach.TryAdvance(_log.Disk, segment), Is.True);
        Assert.That(changes, Is.Empty);
    }

    /// <summary>The file may lag, so a full disk is no reason to stop.</summary>
    [Test]
    public void Advance_DiskFull_IsFalse()
    {
        FailToOpen(DiskError.Full);
        Assert.That(LogReach.TryAdvance(_log.Disk, 1), Is.False);
    }

    [Test]
    public void Advance_DiskBroken_Throws()
    {
        FailToOpen(DiskError.Failed);
        Assert.That(() => LogReach.TryAdvance(_log.Disk, 1), Throws.TypeOf<DiskException>());
    }

    [Test]
    public void Delete_SeveralSuchFiles_RemovesThemAndNoOther()
    {
        _log.Prepare(1, 0);
        _log.MarkReached(1);
        _log.MarkReached(2);
        LogReach.Delete(_log.Disk);
        Assert.That(_log.Disk.List(), Is.EqualTo(new[] { HandwrittenLog.Name(1) }));
    }

    private void FailToOpen(DiskError error) => _log.Disk.Faults =
        call => call.Kind == DiskCallKind.Open ? new DiskFault(DiskFaultKind.ErrorBefore, error) : DiskFault.None;
}
