using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Watch;

/// <summary>Events have about 120 bytes here, so a revision may have about a hundred.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LargeRevisionTests : IDisposable
{
    private const int Fitting = 70;
    private const int TooMany = 200;

    private readonly WatchWorld _world =
        new(1, WatchWorld.Tiny with { RevisionBytesMax = 12_000, CrowdedBytesMax = 300 });

    public void Dispose() => _world.Dispose();

    [Test]
    public void Revision_ThatDoesNotFit_IsReadByItsConsumer([Values] bool isLive)
    {
        WatchClient client = _world.Open(1);
        _world.Append(Puts(1), Puts(TooMany), Puts(1));
        if (!isLive)
        {
            _world.Publish();
        }

        WatchRecord all = client.Watch("k", "l", start: 2);
        WatchRecord one = client.Watch("k199", start: 2);
        WatchRecord later = client.Watch("k", "l", start: 4);
        _world.Publish();
        _world.Drain();

        AssertComplete(all, one, later);
        Assert.That(client.LargeRevisions, Is.EqualTo(1));
        Assert.That(_world.Hub.Counts, Is.EqualTo((3, 0)));
    }

    [TestCase(0, ExpectedResult = 2)]
    [TestCase(2, ExpectedResult = 3)]
    public long? Revision_ThatItsConsumerRefuses_EndsTheWatchAtOneThatExists(int laterWrites)
    {
        WatchClient client = _world.Open(1);
        client.RefusesLarge = true;
        WatchRecord watch = client.Watch("k", "l");
        _world.Write([Puts(TooMany), .. Enumerable.Repeat(Puts(1), laterWrites)]);
        _world.Drain();
        Assert.That(watch.Changes, Is.Empty);
        return watch.Compacted?.CompactRevision.Value;
    }

    [Test]
    public void Revision_CompactedWhileQueued_IsOvertakenByNothing()
    {
        WatchClient client = _world.Open(1);
        WatchRecord watch = client.Watch("k", "l");
        _world.Write(Puts(TooMany));
        _world.Hub.Advance();
        _world.Hub.RequestProgress(client.Id);
        _world.Write(Puts(1));
        _world.CompactAt(3);
        _world.Drain();
        Assert.That(watch.Compacted?.CompactRevision.Value, Is.EqualTo(3));
        Assert.That(watch.Changes, Is.Empty);
        Assert.That(client.ManualProgress, Is.Empty);
    }

    [Test]
    public void Revisions_ThatFitOneAtATime_ReachManyClients([Values] bool isFragmented)
    {
        var request = new WatchRequest { Key = "k", RangeEnd = "l", Fragment = isFragmented };
        WatchRecord[] watches = [.. Enumerable.Range(1, 10).Select(stream => _world.Open(stream).Create(request)!)];
        _world.Write(Puts(Fitting), Puts(Fitting), Puts(Fitting));
        _world.Drain();
        AssertComplete(watches);
    }

    [Test]
    public void UnreadRevisions_CountAgainstOtherLargeOnes_UntilAClientLeaves()
    {
        _world.Write(Puts(Fitting), Puts(5));
        WatchClient[] stuck = [_world.Open(1), _world.Open(2)];
        _world.Clients.Clear();
        foreach (WatchClient client in stuck)
        {
            client.Watch("k", "l", start: 2);
            _world.Hub.Advance();
            client.Take(2);
        }

        WatchClient other = _world.Open(3);
        WatchRecord large = other.Watch("k", "l", start: 2);
        WatchRecord ordinary = other.Watch("k", "l", start: 3);
        _world.Drain();
        _world.Hub.Close(stuck[0].Id);
        WatchRecord again = other.Watch("k", "l", start: 2);
        _world.Drain();

        Assert.That(other.LargeRevisions, Is.EqualTo(1));
        AssertComplete(large, ordinary, again);
    }

    [Test]
    public void Revision_SpreadOverManyRanges_IsQueuedOnlyForSome()
    {
        WatchRecord[] watches =
            [.. Enumerable.Range(0, 20).Select(part => _world.Open(part).Watch($"k{part:d2}", $"k{part + 1:d2}"))];
        _world.Write(Puts(TooMany));
        Assert.That(_world.Hub.Counts.Waiting, Is.InRange(5, 15));
        _world.Drain();
        Assert.That(_world.Hub.Counts, Is.EqualTo((20, 0)));
        AssertComplete(watches);
    }

    private static (string, string?)[] Puts(int count) =>
        [.. Enumerable.Range(0, count).Select(static key => ($"k{key:d3}", (string?)new string('v', 100)))];

    private void AssertComplete(params WatchRecord[] watches)
    {
        foreach (WatchRecord watch in watches)
        {
            Assert.That(watch.Compacted, Is.Null);
            Assert.That(watch.Changes, Is.EqualTo(watch.Expected(_world.Changes)).And.Not.Empty);
        }
    }
}
