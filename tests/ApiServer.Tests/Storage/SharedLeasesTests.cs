using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>Goal: few leases, and no object expires early.</summary>
public sealed class SharedLeasesTests
{
    private static readonly TimeSpan Life = TimeSpan.FromHours(1);

    private readonly FakeTimeProvider _time = TestObjects.Clock();
    private TestApiServer _server = null!;
    private SharedLeases _leases = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [SetUp]
    public void SetUp() => _leases = new SharedLeases(_server.Store, _time);

    [Test]
    public async Task Take_WithinAMinute_GivesTheSame()
    {
        LeaseId first = await TakeAsync(Life);
        _time.Advance(TimeSpan.FromSeconds(60));
        LeaseId last = await TakeAsync(Life);
        _time.Advance(TimeSpan.FromSeconds(1));
        LeaseId next = await TakeAsync(Life);
        Assert.That((last == first, next == first), Is.EqualTo((true, false)));
    }

    [TestCase(3600, 3660)]
    [TestCase(100, 105, Description = "a twentieth longer, when that is less than a minute")]
    [TestCase(5, 5)]
    public async Task Lease_OfObjects_LastsALittleLonger(int lifeSeconds, int leaseSeconds)
    {
        LeaseId lease = await TakeAsync(TimeSpan.FromSeconds(lifeSeconds));
        RpcResult<LeaseReply> found = await _server.Store.LeaseTimeToLiveAsync(lease, false, CancellationToken.None);
        Assert.That(found.Value!.GrantedTtlSeconds, Is.EqualTo(leaseSeconds));
    }

    [Test]
    public async Task Take_ForAShorterLife_GivesNoLongLease()
    {
        LeaseId first = await TakeAsync(Life);
        Assert.That(await TakeAsync(TimeSpan.FromMinutes(1)), Is.Not.EqualTo(first));
    }

    [Test]
    public async Task Take_AfterAThousandObjects_GivesAnother()
    {
        LeaseId first = await TakeAsync(Life);
        for (int count = 2; count <= SharedLeases.ObjectsMax; count++)
        {
            Assert.That(await TakeAsync(Life), Is.EqualTo(first));
        }

        Assert.That(await TakeAsync(Life), Is.Not.EqualTo(first));
    }

    private async Task<LeaseId> TakeAsync(TimeSpan life)
    {
        ApiResult<LeaseReply> taken = await _leases.TakeAsync(life, CancellationToken.None);
        Assert.That(taken.IsOK, Is.True, () => taken.Error!.Message);
        return taken.Value!.Lease;
    }
}
