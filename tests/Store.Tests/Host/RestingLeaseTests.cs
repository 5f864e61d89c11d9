using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Host;

/// <summary>Leases of a store inside a program, which records cluster time seldom while nobody writes.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RestingLeaseTests : IDisposable
{
    private const long Minute = 60_000;
    private static readonly LeaseId Lease = new(7);

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-rest-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Lease_OfAProgramThatRunsAgainAndAgain_Ends()
    {
        var clock = new ManualClock();
        await using (StoreEngine engine = Open(clock))
        {
            engine.ProposeInline(RequestKind.LeaseGrant, static request => RequestEncoder.LeaseGrant(request, 7, 3600));
        }

        for (int run = 1; run <= 3; run++)
        {
            clock = new ManualClock();
            await using StoreEngine engine = Open(clock);
            clock.Advance(2 * Minute);
            Assert.That(RemainingMilliseconds(engine), Is.EqualTo((60 - (2 * run)) * Minute));
        }
    }

    private static long RemainingMilliseconds(StoreEngine engine)
    {
        Assert.That(engine.TryGetLease(Lease, null, out LeaseStatus status), Is.True);
        return status.RemainingMilliseconds;
    }

    private StoreEngine Open(ManualClock clock)
    {
        StoreOptions options = SimulatedEngine.Options;
        return StoreEngine.Open(
            options with { Tuning = options.Tuning with { SleepsWhenIdle = true } },
            new EngineDependencies(RealDisk.Open(_directory), clock, new SeededRandom(1))
            {
                Threads = EngineThreads.OnDemand,
            });
    }
}
