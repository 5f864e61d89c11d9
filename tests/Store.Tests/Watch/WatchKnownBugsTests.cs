using Keelson.Base.Identity;
using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Watch;

/// <summary>The watch bugs of etcd, each with the number of its issue. They must not occur here.</summary>
public sealed class WatchKnownBugsTests
{
    [Test]
    public void Issue15220_ProgressStorm_NeverOvertakesEvents()
    {
        // In etcd, a requested progress response could overtake events.
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        WatchRecord record = client.Watch("/", "0");
        WatchRecord other = client.Watch("/b/", "/b0", start: 2);
        for (int round = 0; round < 200; round++)
        {
            world.WriteRandom();
            world.Hub.RequestProgress(client.Id);
            world.Hub.NotifyProgress();
            if (round % 3 == 0)
            {
                world.Hub.Advance();
                client.Take(round % 5);
            }

            world.Hub.RequestProgress(client.Id);
        }

        world.Drain();
        world.Hub.RequestProgress(client.Id);
        world.Drain();
        Assert.That(client.ManualProgress, Has.Count.GreaterThan(1));
        Assert.That(client.ManualProgress[^1], Is.EqualTo(world.Current));
        Assert.That(record.Bookmarks, Is.EqualTo(other.Bookmarks).Or.Not.Empty);
        WatchGuarantees.CheckAll(world);
    }

    [Test]
    public void Issue15220_WatchBehind_ProgressRequestIsDropped()
    {
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        world.Write("/a", "1");
        client.Watch("/a", start: 2);
        client.Watch("/a");
        world.Hub.RequestProgress(client.Id);
        world.Drain();
        Assert.That(client.ManualProgress, Is.Empty);
        world.Hub.RequestProgress(client.Id);
        world.Drain();
        Assert.That(client.ManualProgress, Is.EqualTo(new[] { world.Current }));
    }

    [Test]
    public void Issue20221_FutureStart_SilentUntilReached()
    {
        // In etcd, watches of a future revision received old events and progress notifications.
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        WatchRecord record = client.Create(new WatchRequest
        {
            Key = "/",
            RangeEnd = "0",
            StartRevision = new Revision(6),
            ProgressNotify = true,
        })!;
        for (int revision = 2; revision <= 8; revision++)
        {
            world.Hub.NotifyProgress();
            world.Hub.RequestProgress(client.Id);
            world.Drain();
            Assert.That(record.Bookmarks.Select(bookmark => bookmark.Revision), Is.All.GreaterThanOrEqualTo(5));
            world.Write($"/{revision}", "v");
        }

        world.Drain();
        Assert.That(record.Changes.Select(change => change.Revision), Is.EqualTo(Range(6, 8)));
        Assert.That(record.Bookmarks, Is.Not.Empty);
    }

    [Test]
    public void Issue17529_ThousandWatchesOnAStalledStream_LoseNothingAndSeeTheCompaction()
    {
        // In etcd, a full channel dropped the notice of the compaction, and the watch continued after a gap.
        using var world = new WatchWorld(1);
        WatchClient stalled = world.Open(1);
        WatchClient quick = world.Open(2);
        WatchRecord witness = quick.Watch("/", "0");
        for (int watch = 0; watch < 1000; watch++)
        {
            stalled.Watch("/", "0", start: watch % 2 == 0 ? 0 : 2);
        }

        for (int round = 0; round < 60; round++)
        {
            world.WriteRandom();
            world.Hub.Advance();
            quick.Take(int.MaxValue);
        }

        world.CompactAt(world.Current - 10);
        world.Checkpoint();
        world.Reclaim();
        world.Drain();
        WatchGuarantees.CheckAll(world);
        Assert.That(stalled.Records.Count(record => record.Compacted is not null), Is.GreaterThan(900));
        Assert.That(witness.Compacted, Is.Null);
        Assert.That(witness.Changes, Has.Count.EqualTo(world.Changes.Count));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void Issue18089And19179_DeleteAtTheCompactRevision_IsSeen(bool isReclaimed)
    {
        // In etcd, the tombstone exactly at the compact revision was dropped.
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        for (int key = 0; key < 30; key++)
        {
            world.Write($"/{key}", new string('v', 50));
        }

        world.Write([[.. Enumerable.Range(0, 30).Select(key => ($"/{key}", (string?)null))]]);
        long deleted = world.Current;
        world.Checkpoint();
        world.CompactAt(deleted);
        for (int key = 0; key < 40; key++)
        {
            world.Write($"/{key}", new string('w', 50));
            world.Checkpoint();
        }

        if (isReclaimed)
        {
            world.Reclaim();
        }

        WatchRecord[] records = [.. Enumerable.Range(0, 30).Select(key => client.Watch($"/{key}", start: deleted))];
        world.Drain();
        foreach (WatchRecord record in records)
        {
            Assert.That(record.Changes.Select(change => change.IsDelete), Is.EqualTo(new[] { true, false }));
        }

        WatchGuarantees.CheckAll(world);
    }

    private static IEnumerable<long> Range(int first, int last) =>
        Enumerable.Range(first, last - first + 1).Select(revision => (long)revision);
}
