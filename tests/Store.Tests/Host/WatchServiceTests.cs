using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Tests.Mvcc;
using Keelson.Store.Watch;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Watches receive all their events even if the hub's thread is late. Here it runs only when the test runs it.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WatchServiceTests : IDisposable
{
    private const int CrowdedBytes = 500;

    private readonly DirectEngine _engine = DirectEngine.InMemory(splitBytes: 4096);
    private readonly WatchService _service;
    private readonly WokenLoop _loop = new();

    public WatchServiceTests()
    {
        StoreState state = _engine.State;
        var options = new WatchOptions { BacklogBytesMax = 4 * CrowdedBytes, CrowdedBytesMax = CrowdedBytes };
        _service = new WatchService(
            at => new WatchHub(
                _engine.History, new NoPreviousValues(), options, at.Revision, new Revision(at.CompactRevision)),
            state,
            new ManualClock(),
            TimeSpan.FromMinutes(1))
        {
            BeginRead = static () => throw new NotSupportedException("no revision is large here"),
            WholeRevisions = new WholeRevisions(options.RevisionBytesMax, static _ => { }),
        };
        _service.RunOn(_loop, EngineThreads.Instance);
    }

    public void Dispose()
    {
        _engine.Dispose();
    }

    [TestCase(true)]
    [TestCase(false)]
    public void Create_WithoutStartRevision_BeginsAfterThePublishedOne(bool opensFirst)
    {
        WatchSubscription? early = opensFirst ? _service.Open() : null;
        Put("answered before the watch was asked for");
        using WatchSubscription subscription = early ?? _service.Open();
        subscription.Create(new WatchRequest { Key = "\0", RangeEnd = "\0" });
        Put("later");
        _service.Step();

        Assert.That(subscription.TryTake(out WatchItem? created), Is.True);
        Assert.That(created, Is.EqualTo(new WatchItem.Created(0, new Revision(2))));
        Assert.That(subscription.TryTake(out WatchItem? events), Is.True);
        Assert.That(events, Is.TypeOf<WatchItem.Events>().With.Property(nameof(WatchItem.Events.Count)).EqualTo(1));
        Assert.That(events!.HeaderRevision, Is.EqualTo(new Revision(3)));
    }

    [Test]
    public void Published_WithoutStreams_StillUpdatesTheCompactRevision()
    {
        Put("a");
        Put("b");
        _engine.ApplyBatch(0, [new Model.Operation.Compact(2)]);
        _service.Published(_engine.State);
        _service.Step();
        Assert.That(_service.CompactRevision, Is.EqualTo(new Revision(2)));
    }

    /// <summary>A client may ask for more while the store stops or is replaced.</summary>
    [Test]
    public void Requests_AfterTheStreamHasEnded_AreIgnored()
    {
        using WatchSubscription subscription = _service.Open();
        subscription.Create(new WatchRequest { Key = "a" });
        _service.Close();
        Assert.That(subscription.Create(new WatchRequest { Key = "b" }), Is.EqualTo(WatchItem.NoWatchId));
        subscription.Refuse("not permitted");
        subscription.RequestProgress();
        Assert.That(subscription.Cancel(0), Is.False);
        Assert.That(subscription.TryTake(out _), Is.False);
    }

    /// <summary>
    /// All streams together had too much queued. Another one made room, so this one's watch may go on, too.
    /// </summary>
    [Test]
    public void TryTake_AfterAnotherStreamMadeRoom_WakesTheLoopForTheRest()
    {
        using WatchSubscription first = OpenAll();
        using WatchSubscription second = OpenAll();
        for (int put = 0; put < 2; put++)
        {
            Put(new string('v', 2 * CrowdedBytes));
            _loop.RunUntilAsleep(_service);
        }

        Assert.That(ReadAll(first), Is.EqualTo(2));
        Assert.That(ReadAll(second), Is.EqualTo(2));
    }

    /// <summary>More of them than the hub's thread runs itself.</summary>
    [Test]
    public async Task Step_WithBriefConsumers_ResumesEachAndOneOnItsOwnThread()
    {
        WatchSubscription[] subscriptions = [.. Enumerable.Range(0, 65).Select(_ => OpenAll())];
        List<Task<Thread>> resumed = [];
        await Task.Run(async () =>
        {
            foreach (WatchSubscription subscription in subscriptions)
            {
                subscription.IsBrief = true;
                await subscription.WaitAsync(default);
                ReadAll(subscription);
                resumed.Add(ThreadAfterWaitAsync(subscription));
            }
        });

        Put("value");
        var hub = new Thread(() => _service.Step());
        hub.Start();
        Assert.That(await Task.WhenAll(resumed).WaitAsync(TimeSpan.FromSeconds(20)), Has.One.SameAs(hub));
        hub.Join();
        Assert.That(subscriptions.Select(ReadAll), Is.All.EqualTo(1));
    }

    private static async Task<Thread> ThreadAfterWaitAsync(WatchSubscription subscription)
    {
        await subscription.WaitAsync(default);
        return Thread.CurrentThread;
    }

    private WatchSubscription OpenAll()
    {
        WatchSubscription subscription = _service.Open();
        subscription.Create(new WatchRequest { Key = "\0", RangeEnd = "\0" });
        return subscription;
    }

    /// <summary>The events that a client receives who reads all that there is.</summary>
    private int ReadAll(WatchSubscription subscription)
    {
        int events = 0;
        while (subscription.TryTake(out WatchItem? item))
        {
            events += item is WatchItem.Events found ? found.Count : 0;
            _loop.RunUntilAsleep(_service);
        }

        return events;
    }

    private void Put(string value)
    {
        _engine.ApplyBatch(0, [new Model.Operation.Put("key", value)]);
        _service.Published(_engine.State);
    }

    /// <summary>Runs the service only after it was woken, as its thread does.</summary>
    private sealed class WokenLoop : ILoop
    {
        private bool _isWoken;

        public void Start() => Wake();

        public void Wake() => _isWoken = true;

        public void RunUntilAsleep(WatchService service)
        {
            while (_isWoken)
            {
                _isWoken = service.Step() == TimeSpan.Zero;
            }
        }

        public void Dispose()
        {
        }
    }

    private sealed class NoPreviousValues : IPreviousValues
    {
        public ReadOnlySpan<byte> Find(ReadOnlySpan<byte> key, ChangeRevision change) => default;

        public int Locate(ReadOnlySpan<byte> key, ChangeRevision change, out ChangeRevision previous)
        {
            previous = default;
            return 0;
        }
    }
}
