using System.Diagnostics.Metrics;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Raft.Membership;
using Keelson.Simulation;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Goal: history is compacted exactly when the policy says so. The test advances the time.</summary>
internal sealed class AutoCompactorTests
{
    private FakeTimeProvider _time = null!;
    private ManualClock _clock = null!;
    private string _directory = null!;
    private Meter _meter = null!;
    private MemberEngine _member = null!;
    private ServedStore _store = null!;

    [SetUp]
    public void SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-compactor-").FullName;
        (_time, _clock) = (new FakeTimeProvider(), new ManualClock());
        Open();
    }

    private void Open()
    {
        var options = new StoreServerOptions();
        var identity = NodeIdentity.Of(options);
        _member = new MemberEngine(new MemberEngineOptions
        {
            Store = new Store.StoreOptions { LogSegmentBytes = 8 << 20 },
            Replica = new ReplicaOptions
            {
                Self = identity.Member,
                Bootstrap = Configuration.Of(identity.Member),
                Send = static _ => { },
            },
            Open = () => new EngineDependencies(RealDisk.Open(_directory), _clock, new SystemRandom()),
            Send = static _ => { },
        });
        _meter = new Meter("test");
        var quota = new QuotaGuard(0, identity, NullLogger.Instance);
        var tls = new PeerTls(
            NodeTls.Load(options, _directory, TimeProvider.System, NullLogger.Instance).Peers, checksAddresses: true);
        var platform = new MemberPlatform(
            new SocketLinks(tls, local: null), new MemoryDirectory(new MemoryDisk()), NullLogger.Instance);
        var start = new MemberStart(new MemberOrigin(identity, [identity.Member]), []);
        _store = new ServedStore(_member, options, new StoreMetrics(_meter), quota)
        {
            Identity = identity,
            Access = new AccessGuard(_member, new NoTokens(), trustsCertificates: false),
            Cluster = new ClusterMember(options, start, platform, _meter),
            Disk = new Keelson.StoreServer.Repairs.DiskHealth(null, NullLogger.Instance),
            Errors = new ReadErrors(_member, identity.Member, options.RequestTimeoutMilliseconds, NullLogger.Instance),
            Stopping = CancellationToken.None,
        };
    }

    [TearDown]
    public async Task TearDown()
    {
        await CloseAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task CloseAsync()
    {
        await _member.DisposeAsync();
        await _store.Cluster.DisposeAsync();
        _meter.Dispose();
    }

    [Test]
    public async Task Revisions_MoreThanKept_AreCompacted()
    {
        AutoCompactor compactor = Compactor("revision", "10");
        await PutAsync(9);
        await compactor.StepAsync();
        Assert.That(_member.Engine.State.CompactRevision, Is.LessThanOrEqualTo(0));
        await PutAsync(20);
        await compactor.StepAsync();
        Assert.That(_member.Engine.State.CompactRevision, Is.EqualTo(30 - 10));
    }

    [Test]
    public async Task Window_KeepsWhatIsYounger()
    {
        AutoCompactor compactor = Compactor("periodic", "10m");
        Assert.That(compactor.Interval, Is.EqualTo(TimeSpan.FromMinutes(1)));
        for (int minute = 0; minute <= 10; minute++)
        {
            await PutAsync(1);
            await compactor.StepAsync();
            Advance(compactor.Interval);
        }

        // Revision 2 was the current one ten minutes before the last check.
        Assert.That(_member.Engine.State.CompactRevision, Is.EqualTo(2));
    }

    // Goal: a member need not run or lead for as long as the retention window.
    [Test]
    public async Task Window_LongerThanEachRun_IsStillKept()
    {
        for (int day = 0; day < 4; day++)
        {
            await PutAsync(1);
            AutoCompactor compactor = Compactor("periodic", "24h");
            for (int hour = 0; hour < 12; hour++)
            {
                // There are no writes meanwhile.
                Advance(TimeSpan.FromHours(1));
                await compactor.StepAsync();
                Assert.That(
                    () => _member.Engine.State.ClusterTimeMilliseconds,
                    Is.EqualTo(_clock.MonotonicMilliseconds).After(30_000, 1));
            }

            await CloseAsync();
            Open();
        }

        Assert.That(_member.Engine.State.Revision.Value, Is.EqualTo(5));
        // Written on the third day. At the end of the fourth, it is as old as the window.
        Assert.That(_member.Engine.State.CompactRevision, Is.EqualTo(4));
    }

    [Test]
    public async Task Store_WithoutNewRevisions_IsNotCompactedAgain()
    {
        AutoCompactor compactor = Compactor("revision", "1");
        await PutAsync(5);
        await compactor.StepAsync();
        long index = _member.Engine.State.AppliedIndex.Value;
        await compactor.StepAsync();
        Assert.That(_member.Engine.State.AppliedIndex.Value, Is.EqualTo(index));
    }

    private void Advance(TimeSpan duration)
    {
        _time.Advance(duration);
        _clock.Advance((long)duration.TotalMilliseconds);
    }

    private AutoCompactor Compactor(string mode, string retention)
    {
        Assert.That(CompactionPolicy.Parse(mode, retention, out CompactionPolicy policy), Is.Null);
        Assert.That(policy.IsOn, Is.True);
        return new AutoCompactor(_store, policy, _time, NullLogger.Instance);
    }

    private async Task PutAsync(int count)
    {
        for (int index = 0; index < count; index++)
        {
            var request = new ProtoBuffer();
            request.Bytes(1, Encoding.UTF8.GetBytes("key"));
            await _member.Engine.ProposeAsync(RequestKind.Put, request.WrittenMemory, null);
        }
    }
}
