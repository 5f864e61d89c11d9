using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>Which watches get a new revision, and what is read for them.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WatchPublishTests : IDisposable
{
    private readonly WatchWorld _world = new(1);

    public void Dispose() => _world.Dispose();

    [Test]
    public void Publish_WatchesThatDifferInOneOption_EachGetTheirOwnEvents()
    {
        WatchClient client = _world.Open(1);
        var plain = new WatchRequest { Key = "a", RangeEnd = "b" };
        client.Create(plain);
        client.Create(plain with { RangeEnd = "c" });
        client.Create(plain with { Filters = WatchFilters.NoPut });
        client.Create(plain with { Filters = WatchFilters.NoDelete });
        client.Create(plain with { PreviousKeyValue = true });
        _world.Write([("a", "1")], [("a", "2")], [("b", "1")], [("a", null)]);
        _world.Drain();
        Assert.That(client.Records.Select(static watch => watch.Changes.Count), Is.EqualTo([3, 4, 1, 2, 3]));
        WatchGuarantees.CheckAll(_world);
    }

    [Test]
    public void Publish_SmallestKey_ReachesAWatchOfTheEmptyKey()
    {
        WatchRecord watch = _world.Open(1).Watch("");
        _world.Write([("\0", "1")], [("a", "1")]);
        _world.Drain();
        Assert.That(watch.Changes.Select(static change => change.Key), Is.EqualTo(["\0"]));
    }

    [Test]
    public void Publish_AfterAScanForAnotherKey_ReachesTheLiveWatch()
    {
        _world.Write("b", "1");
        WatchClient client = _world.Open(1);
        WatchRecord live = client.Watch("a");
        client.Watch("b", start: 2);
        _world.Drain();
        _world.Write("a", "1");
        client.Take(int.MaxValue);
        Assert.That(live.Changes, Has.Count.EqualTo(1));
    }

    [Test]
    public void Publish_RevisionBeforeAFutureStart_MakesTheWatchLive()
    {
        _world.Open(1).Watch("a", start: 4);
        _world.Write("a", "1");
        Assert.That(_world.Hub.Counts, Is.EqualTo((0, 1)));
        _world.Write("a", "2");
        Assert.That(_world.Hub.Counts, Is.EqualTo((1, 0)));
    }

    [Test]
    public void Publish_KeyWithoutALiveWatch_ReadsNoPreviousValue()
    {
        WatchClient client = _world.Open(1);
        client.Watch("b");
        client.Create(new WatchRequest { Key = "k000", StartRevision = new Revision(9), PreviousKeyValue = true });
        _world.Write(Revisions(2));
        Assert.That(_world.PreviousReads, Is.Zero);
    }

    [Test]
    public void Publish_NoLiveWatch_DoesNotReadTheHistory()
    {
        AppendMalformedChange();
        _world.Hub.Publish(new Revision(2), new Revision(-1));
        Assert.That(_world.Hub.Current, Is.EqualTo(new Revision(2)));
    }

    [Test]
    public void Publish_MalformedChange_IsNotPassedOver()
    {
        _world.Open(1).Watch("a");
        AppendMalformedChange();
        Assert.That(() => _world.Hub.Publish(new Revision(2), new Revision(-1)), Throws.TypeOf<InvariantException>());
    }

    /// <summary>Live watches would get the revisions after it twice.</summary>
    [Test]
    public void Publish_OlderRevision_IsRefused()
    {
        _world.Write(Revisions(2));
        Assert.That(() => _world.Hub.Publish(new Revision(2), new Revision(-1)), Throws.TypeOf<InvariantException>());
    }

    [Test]
    public void TryTakeReady_StreamThatWasEmptiedMeanwhile_IsNotNamed()
    {
        WatchClient client = _world.Open(1);
        client.Watch("a");
        client.Take(int.MaxValue);
        Assert.That(_world.Hub.TryTakeReady(out _), Is.False);
    }

    private void AppendMalformedChange()
    {
        _world.History.Append(new ChangeRevision(2, 0), HistoryFlags.None, 8).Fill(0xFF);
        _world.History.EndBatch(new LogIndex(1), new Term(1), 0);
    }
}
