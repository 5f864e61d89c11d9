using Keelson.Base.Identity;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>Who gets a turn, how much it reads, and who shares it.</summary>
public sealed class WatchTurnTests
{
    private static readonly WatchRequest WithPrevious =
        new() { Key = "k000", StartRevision = new Revision(2), PreviousKeyValue = true };

    [Test]
    public void Advance_LongHistory_ReadsTheBytesOfOneTurn()
    {
        using var world = new WatchWorld(1, new WatchOptions { TurnBytesMax = 3 * FrameBytes });
        Assert.That(EventsOfOneTurn(world, "l"), Is.All.EqualTo(3));
    }

    [TestCase("l")]
    [TestCase("l", "m")]
    public void Advance_LongHistory_EndsWhenAnItemIsFull(params string[] ends)
    {
        using var world = new WatchWorld(1, new WatchOptions { ItemBytesMax = 2 * EventBytes });
        Assert.That(EventsOfOneTurn(world, ends), Is.All.EqualTo(2));
    }

    /// <summary>The rest of that memory is for the revision that the scan has begun.</summary>
    [Test]
    public void Advance_ManyRanges_EndsAtAQuarterOfTheMemoryForARevision()
    {
        using var world = new WatchWorld(1, new WatchOptions { RevisionBytesMax = 4 * 6 * EventBytes });
        Assert.That(EventsOfOneTurn(world, "l", "m", "n"), Is.All.EqualTo(2));
    }

    [Test]
    public void Advance_WatchesAtOrAfterTheSameRevision_CatchUpInOneScan([Values] bool isOneStream)
    {
        using var world = new WatchWorld(1, new WatchOptions());
        world.Write(Revisions(5));
        WatchClient first = world.Open(1);
        WatchClient second = isOneStream ? first : world.Open(2);
        first.Create(WithPrevious);
        second.Create(WithPrevious with { RangeEnd = "l" });
        second.Create(WithPrevious with { StartRevision = new Revision(4) });

        world.Hub.Advance();

        Assert.That(world.Hub.Counts, Is.EqualTo((3, 0)));
        Assert.That(world.PreviousReads, Is.EqualTo(5), "each previous value is read once for all ranges");
        world.Drain();
        WatchGuarantees.CheckAll(world);
    }

    /// <summary>The watch that is served first may fill the stream, so it must not always be the same.</summary>
    [Test]
    public void Advance_WatchesOfOneStream_AreServedFirstInTurn()
    {
        using var world = new WatchWorld(1, new WatchOptions { TurnBytesMax = FrameBytes });
        world.Write(Revisions(5));
        WatchClient client = world.Open(1);
        client.Watch("k000", start: 2);
        client.Watch("k000", start: 2);
        client.Take(int.MaxValue);
        List<long> served = [];
        for (int turn = 0; turn < 3; turn++)
        {
            Assert.That(world.Hub.Advance(), Is.True);
        }

        while (world.Hub.TryTake(client.Id, out WatchItem? item))
        {
            served.Add(item.WatchId);
        }

        Assert.That(string.Join(' ', served), Is.EqualTo("0 1 1 0 0 1"));
    }

    [Test]
    public void Advance_StreamThatNoLongerNeedsItsTurn_PassesItOn([Values] bool isFull)
    {
        using var world = new WatchWorld(1);
        world.Write(Revisions(2));
        WatchClient first = world.Open(1);
        WatchRecord passed = first.Watch("k000", start: 3);
        world.Open(2).Watch("k000", start: 2);
        if (isFull)
        {
            while (world.Hub.HasCapacity(first.Id))
            {
                world.Hub.Refuse(first.Id, "no permission");
            }
        }
        else
        {
            first.Cancel(passed.Id);
        }

        Assert.That(world.Hub.Advance(), Is.False);
        Assert.That(world.Hub.Counts.Live, Is.EqualTo(1));
        world.Drain();
        WatchGuarantees.CheckAll(world);
    }

    [Test]
    public void Advance_Damage_KeepsTheTurnAndSkipsNothing()
    {
        using var world = new WatchWorld(1);
        world.Write(Revisions(2));
        world.Open(1).Create(WithPrevious);
        world.IsDamaged = true;
        Assert.That(world.Hub.Advance, Throws.TypeOf<StoreDamageException>());
        Assert.That(world.Hub.IsTurnDue, Is.True);
        world.IsDamaged = false;
        world.Drain();
        WatchGuarantees.CheckAll(world);
    }

    [Test]
    public void TryTake_NoWatchLags_AsksForNoTurn()
    {
        using var world = new WatchWorld(1);
        WatchClient client = world.Open(1);
        client.Watch("k000");
        client.Take(1);
        Assert.That(world.Hub.IsTurnDue, Is.False);
    }

    [Test]
    public void Close_StreamWithLiveAndLaggingWatches_LeavesNoWork()
    {
        using var world = new WatchWorld(1);
        world.Write(Revisions(2));
        WatchClient client = world.Open(1);
        client.Watch("k000");
        client.Watch("k000", start: 2);
        world.Hub.Close(client.Id);
        Assert.That(world.Hub.IsTurnDue, Is.False);
        Assert.That(world.Hub.Counts, Is.EqualTo((0, 0)));
    }

    /// <summary>Watches ten revisions with one range for each end, and counts the events of each.</summary>
    private static int[] EventsOfOneTurn(WatchWorld world, params string[] ends)
    {
        world.Write(Revisions(10));
        WatchClient client = world.Open(1);
        WatchRecord[] watches = [.. ends.Select(end => client.Watch("k", end, start: 2))];
        world.Hub.Advance();
        client.Take(int.MaxValue);
        return [.. watches.Select(static watch => watch.Changes.Count)];
    }
}
