using Keelson.Base.Identity;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>A client resumes after the revision that it was told last, so that must never be too new.</summary>
public sealed class WatchProgressTests
{
    private static readonly WatchOptions TenEventsInARevision =
        new() { RevisionBytesMax = 10 * EventBytes, CrowdedBytesMax = EventBytes };

    [Test]
    public void Covered_LastItemOfABatch_IncludesRevisionsOfOtherKeys()
    {
        using var world = new WatchWorld(1);
        WatchRecord watch = world.Open(1).Watch("a");
        world.Write([("a", "1")], [("b", "1")], [("b", "2")]);
        world.Drain();
        Assert.That(Covered(watch), Is.EqualTo("4"));
    }

    /// <summary>The item of one stream makes the hub crowded, so the other gets the same events in parts.</summary>
    [Test]
    public void Covered_ItemWithAPartOfTheBatch_EndsAtItsLastEvent()
    {
        var options = new WatchOptions { BacklogBytesMax = 3 * EventBytes, CrowdedBytesMax = EventBytes };
        using var world = new WatchWorld(1, options);
        WatchRecord[] watches = [world.Open(1).Watch("k000"), world.Open(2).Watch("k000")];
        world.Drain();
        world.Write(Revisions(3));
        world.Clients[1].Take(int.MaxValue);
        world.Clients[2].Take(int.MaxValue);
        Assert.That(watches.Select(Covered), Is.EquivalentTo(["4", "2"]));
        world.Drain();
        WatchGuarantees.CheckAll(world);
    }

    [Test]
    public void Covered_ItemBeforeALargeRevision_EndsAtItsLastEvent()
    {
        using var world = new WatchWorld(1, TenEventsInARevision);
        WatchClient client = world.Open(1);
        WatchRecord watch = client.Watch("k", "l");
        world.Write(Puts(1), Puts(12));
        world.Drain();
        Assert.That(client.LargeRevisions, Is.EqualTo(1));
        Assert.That(Covered(watch), Is.EqualTo("2 3"));
    }

    [Test]
    public void NotifyProgress_AfterALargeRevision_WaitsForAnIdleInterval()
    {
        using var world = new WatchWorld(1, TenEventsInARevision);
        var request = new WatchRequest { Key = "k", RangeEnd = "l", ProgressNotify = true };
        WatchClient client = world.Open(1);
        WatchRecord watch = client.Create(request)!;
        world.Write(Puts(12));
        world.Drain();
        Assert.That(client.LargeRevisions, Is.EqualTo(1));
        Assert.That(BookmarksAfterAnInterval(world, watch), Is.Zero);
        Assert.That(BookmarksAfterAnInterval(world, watch), Is.EqualTo(1));
    }

    [Test]
    public void NotifyProgress_AcknowledgedRevisionIsNotWrittenYet_WaitsForIt()
    {
        using var world = new WatchWorld(1);
        WatchRecord watch = world.Open(1).Create(new WatchRequest { Key = "a", ProgressNotify = true })!;
        world.Hub.Acknowledged = new Revision(2);
        Assert.That(BookmarksAfterAnInterval(world, watch), Is.Zero);
        world.Write("b", null);
        Assert.That(BookmarksAfterAnInterval(world, watch), Is.EqualTo(1));
    }

    [Test]
    public void RequestProgress_AfterTheLastWatchIsCanceled_IsDropped()
    {
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        WatchRecord watch = client.Watch("a");
        world.Hub.RequestProgress(client.Id);
        Assert.That(world.Hub.Cancel(client.Id, watch.Id), Is.True);
        world.Hub.RequestProgress(client.Id);
        world.Drain();
        Assert.That(client.ManualProgress, Has.Count.EqualTo(1));
    }

    private static string Covered(WatchRecord watch) =>
        string.Join(' ', watch.Events.Select(static item => item.Covered.Value));

    private static int BookmarksAfterAnInterval(WatchWorld world, WatchRecord watch)
    {
        world.Hub.NotifyProgress();
        world.Drain();
        return watch.Bookmarks.Count;
    }
}
