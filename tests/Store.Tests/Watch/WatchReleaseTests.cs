using System.Runtime.CompilerServices;
using System.Text;
using Keelson.Base.Identity;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>
/// Clients create and end watches for months, so the hub must forget them. It has forgotten a watch when the garbage
/// collector can take the bytes of its key.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WatchReleaseTests : IDisposable
{
    private const long FarFuture = 1000;

    private readonly WatchWorld _world = new(1, new WatchOptions());
    private readonly WatchStreamId _stream = new(1);
    private int _created;

    public WatchReleaseTests() => _world.Hub.Open(_stream);

    public void Dispose() => _world.Dispose();

    [Test]
    public void Cancel_ForgetsTheWatch([Values("", "z")] string end)
    {
        (long id, WeakReference key) = Create(start: 0, end);
        _world.Hub.Cancel(_stream, id);
        Assert.That(CountKept([key]), Is.Zero);
    }

    [Test]
    public void Close_ForgetsTheWatches()
    {
        (_, WeakReference key) = Create(start: 0);
        _world.Hub.TryTakeReady(out _);
        _world.Hub.Close(_stream);
        Assert.That(CountKept([key]), Is.Zero);
    }

    [Test]
    public void Advance_CompactedWatch_IsForgotten()
    {
        _world.Write(Revisions(2));
        _world.CompactAt(3);
        (long id, WeakReference key) = Create(start: 2);
        _world.Hub.Advance();
        Assert.That(CountKept([key]), Is.Zero);
        Assert.That(_world.Hub.Cancel(_stream, id), Is.False);
    }

    /// <summary>Forgetting them takes a pass over all future watches, so it is done for many at once.</summary>
    [TestCase(100, 64, ExpectedResult = 64)]
    [TestCase(100, 65, ExpectedResult = 0)]
    [TestCase(200, 100, ExpectedResult = 100)]
    [TestCase(200, 101, ExpectedResult = 0)]
    public int Cancel_FutureWatches_AreForgottenOnceTheyAreManyAndTheMajority(int created, int canceled) =>
        CountKept(CreateAndCancel(created, canceled, FarFuture));

    [Test]
    public void Publish_StartOfCanceledWatches_ForgetsThemAndCountsThemNoLonger()
    {
        WeakReference[] passed = CreateAndCancel(60, 60, start: 3);
        _world.Write(Revisions(2));
        WeakReference[] waiting = CreateAndCancel(60, 60, FarFuture);
        Assert.That(CountKept(passed), Is.Zero);
        Assert.That(CountKept(waiting), Is.EqualTo(60));
    }

    private static int CountKept(WeakReference[] keys)
    {
        GC.Collect();
        return keys.Count(static key => key.IsAlive);
    }

    /// <summary>Returns the keys of the canceled watches.</summary>
    private WeakReference[] CreateAndCancel(int created, int canceled, long start)
    {
        (long Id, WeakReference Key)[] watches = [.. Enumerable.Range(0, created).Select(_ => Create(start))];
        foreach ((long id, _) in watches.Take(canceled))
        {
            _world.Hub.Cancel(_stream, id);
        }

        return [.. watches.Take(canceled).Select(static watch => watch.Key)];
    }

    /// <summary>This is not inlined, so that no variable of a test refers to the key.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private (long Id, WeakReference Key) Create(long start, string end = "")
    {
        byte[] key = Encoding.ASCII.GetBytes($"a{_created++}");
        var request = new WatchRequest { Key = new Bytes(key), RangeEnd = end, StartRevision = new Revision(start) };
        return (_world.Hub.Create(_stream, request), new WeakReference(key));
    }
}
