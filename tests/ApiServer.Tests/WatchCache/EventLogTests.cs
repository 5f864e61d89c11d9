using System.Text;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: a watch receives all events in order, and a slow client needs no more memory than others.</summary>
public sealed class EventLogTests
{
    private const int ValueBytes = 10_000;

    private static readonly Revision Begin = new(10);

    [Test]
    public void Collect_MuchAtOnce_ComesInPiecesThatLeaveNothingOut()
    {
        long[] revisions = [.. Enumerable.Range(11, 100).Select(revision => (long)revision)];
        EventLog log = Fill(revisions);
        List<long> seen = [];
        Revision position = Begin;
        while (position < new Revision(200))
        {
            List<StoreEvent> piece = [];
            position = log.Collect(position, new Revision(200), piece)!.Value;
            Assert.That(piece, Has.Count.LessThanOrEqualTo(10));
            seen.AddRange(piece.Select(happened => happened.Revision.Value));
        }

        Assert.That(seen, Is.EqualTo(revisions));
    }

    [Test]
    public void Collect_EventsOfOneRevision_AreNotParted()
    {
        EventLog log = Fill([11, .. Enumerable.Repeat(12L, 50), 13]);
        List<StoreEvent> piece = [];
        Assert.That(log.Collect(Begin, new Revision(13), piece), Is.EqualTo(new Revision(12)));
        Assert.That(piece, Has.Count.EqualTo(51));
    }

    // A lease deletes many objects in one revision, and watches may read while the watch cache adds them.
    [Test]
    public void Collect_BetweenEventsOfOneRevision_LeavesThemForLater()
    {
        EventLog log = Fill([11, 12]);
        List<StoreEvent> seen = [];
        Revision position = log.Collect(Begin, new Revision(11), seen)!.Value;
        log.Add(CreateEvent(12));
        log.Collect(position, new Revision(12), seen);
        Assert.That(seen.Select(happened => happened.Revision.Value), Is.EqualTo(new[] { 11, 12, 12 }));
    }

    [Test]
    public void Collect_BehindWhatIsKept_IsRefused()
    {
        EventLog log = Fill([11, 12]);
        log.RemoveFirst();
        Assert.That(log.Collect(Begin, new Revision(12), []), Is.Null);
        Assert.That(log.Collect(new Revision(11), new Revision(12), []), Is.EqualTo(new Revision(12)));
    }

    private static EventLog Fill(IEnumerable<long> revisions)
    {
        var log = new EventLog("/registry/pods/", Begin);
        foreach (long revision in revisions)
        {
            log.Add(CreateEvent(revision));
        }

        return log;
    }

    private static StoreEvent CreateEvent(long revision)
    {
        var stored = new StoredValue
        {
            Key = Encoding.UTF8.GetBytes($"/registry/pods/n/p{revision}"),
            Value = new byte[ValueBytes],
            ModRevision = new Revision(revision),
            Version = 1,
        };
        return new StoreEvent(new WatchEvent(IsDelete: false, stored, Previous: null));
    }
}
