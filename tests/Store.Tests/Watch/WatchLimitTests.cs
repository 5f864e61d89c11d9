using Keelson.Base.Identity;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>The limits on what all streams hold together, and on what one scan collects.</summary>
public sealed class WatchLimitTests
{
    private static readonly WatchOptions Small = new() { StreamBytesMax = 100, RevisionBytesMax = 200 };

    [Test]
    public void Defaults_EachLimitHoldsSeveralOfTheNextSmallerOne()
    {
        var options = new WatchOptions();
        Assert.That(options.CrowdedBytesMax, Is.GreaterThan(2 * EventBytes));
        Assert.That(options.ItemBytesMax, Is.GreaterThan(2 * options.CrowdedBytesMax));
        Assert.That(options.TurnBytesMax, Is.GreaterThan(2 * options.ItemBytesMax));
        Assert.That(options.StreamBytesMax, Is.GreaterThan(2 * options.ItemBytesMax));
        Assert.That(options.BacklogBytesMax, Is.GreaterThan(2 * options.StreamBytesMax));
    }

    [Test]
    public void Defaults_FragmentsHaveEtcdsSize() =>
        Assert.That(new WatchOptions().FragmentBytesMax, Is.EqualTo(2 * 1024 * 1024));

    [Test]
    public void HasCapacity_WhileAllStreamsTogetherAreAtTheirLimit_HasALowerOne()
    {
        int itemBytes = new WatchItem.Created(0, Revision.First).Bytes;
        var options = new WatchOptions { BacklogBytesMax = 3 * itemBytes, CrowdedBytesMax = itemBytes };
        using var world = new WatchWorld(1, options);
        WatchClient client = world.Open(1);
        WatchClient other = world.Open(2);
        client.Watch("a");
        other.Watch("a");
        Assert.That(world.Hub.HasCapacity(client.Id), Is.True);
        other.Watch("b");
        Assert.That(world.Hub.HasCapacity(client.Id), Is.False);
        Assert.That(world.Hub.HasCapacity(world.Open(3).Id), Is.True, "a client that has read everything is served");
        other.Take(1);
        Assert.That(world.Hub.HasCapacity(client.Id), Is.True);
    }

    [TestCase(0, 199, ExpectedResult = true)]
    [TestCase(0, 200, ExpectedResult = false)]
    [TestCase(1, 199, ExpectedResult = true)]
    [TestCase(2, 101, ExpectedResult = false)]
    [TestCase(2, 100, ExpectedResult = true)]
    public bool HasRoom_TwoLargestRevisionsUnread_OnlyForWhatFitsAStream(int unread, int revisionBytes)
    {
        var backlog = new WatchBacklog(Small);
        for (int held = 0; held < unread; held++)
        {
            backlog.HoldIfLarge(EventsOf(200));
        }

        return backlog.HasRoom(revisionBytes);
    }

    [TestCase(100, ExpectedResult = false)]
    [TestCase(101, ExpectedResult = true)]
    public bool HoldIfLarge_CountsOnlyWhatExceedsAStream(int bytes) =>
        new WatchBacklog(Small).HoldIfLarge(EventsOf(bytes));

    [Test]
    public void ReleaseIfLarge_LastHolder_ForgetsTheBuffer()
    {
        var backlog = new WatchBacklog(Small);
        WatchItem.Events item = EventsOf(400);
        for (int round = 0; round < 2; round++)
        {
            backlog.HoldIfLarge(item);
            backlog.HoldIfLarge(item);
            backlog.ReleaseIfLarge(item);
            Assert.That(backlog.HasRoom(101), Is.False);
            backlog.ReleaseIfLarge(item);
            Assert.That(backlog.HasRoom(101), Is.True);
        }
    }

    /// <summary>
    /// A scan has memory for ten events here. Beyond that, a range that has more than two is left to its consumer,
    /// which frees its events.
    /// </summary>
    [TestCase(6, 4, ExpectedResult = false)]
    [TestCase(7, 4, ExpectedResult = true)]
    [TestCase(10, 3, ExpectedResult = false)]
    [TestCase(10, 4, ExpectedResult = true)]
    [TestCase(12, 9, ExpectedResult = false)]
    public bool Revision_WithEventsOfAnotherRangeFirst_IsLargeIfTheyLeaveNoRoom(int others, int own)
    {
        var options = new WatchOptions { RevisionBytesMax = 10 * EventBytes, CrowdedBytesMax = 2 * EventBytes };
        using var world = new WatchWorld(1, options);
        world.Open(1).Watch("a", "b");
        WatchClient client = world.Open(2);
        client.Watch("k", "l");
        world.Write([[.. Puts(others, 'a'), .. Puts(own)]]);
        world.Drain();
        WatchGuarantees.CheckAll(world);
        return client.LargeRevisions > 0;
    }

    /// <summary>Two stuck clients hold so much that even a revision of six events is left to its consumer.</summary>
    [Test]
    public void Revision_LeftToItsConsumer_DoesNotReachAWatchThatStartsAfterIt()
    {
        var options = new WatchOptions { StreamBytesMax = 3 * EventBytes, RevisionBytesMax = 40 * EventBytes };
        using var world = new WatchWorld(1, options);
        world.Write(Puts(40), Puts(6), Puts(1));
        for (int stuck = 1; stuck <= 2; stuck++)
        {
            world.Open(stuck).Watch("k", "l", start: 2);
            world.Hub.Advance();
        }

        world.Clients.Clear();
        WatchClient client = world.Open(3);
        client.Watch("k", "l", start: 3);
        world.Open(4).Watch("k", "l", start: 4);
        world.Drain();
        Assert.That(client.LargeRevisions, Is.EqualTo(1));
        WatchGuarantees.CheckAll(world);
    }

    private static WatchItem.Events EventsOf(int bytes) =>
        new(0, Revision.First, Revision.First) { Encoded = new byte[bytes] };
}
