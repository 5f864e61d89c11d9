using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Tests;

/// <summary>The pool for large requests has 6 MiB here, and that for small ones 2 MiB.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RequestShareTests
{
    private const int Large = 1 << 20;

    private readonly VirtualTime _time = new();
    private readonly RequestMemory _memory;

    public RequestShareTests() => _memory = new RequestMemory(8 * Large, _time);

    [Test]
    public void LargeRequests_ThatFillTheirPool_KeepOnlyLargeOnesOut()
    {
        RequestShare[] uploads = Fill();
        Assert.That(NewShare().TryReserve(Large), Is.False);
        Assert.That(NewShare().TryReserve(RequestMemory.SmallBytesMax));

        uploads[0].End();
        Assert.That(NewShare().TryReserve(Large));
    }

    [Test]
    public void SmallRequests_AlsoUseTheRoomOfLargeOnes()
    {
        int admitted = Enumerable.Range(0, 100).Count(_ => NewShare().TryReserve(RequestMemory.SmallBytesMax));
        Assert.That(admitted * RequestMemory.SmallBytesMax, Is.EqualTo(8 * Large));
    }

    [Test]
    public void Request_ThatIsLargerThanThePool_IsAdmittedAlone()
    {
        RequestShare other = NewShare();
        other.TryReserve(Large);
        Assert.That(NewShare().TryReserve(100 * Large), Is.False);

        other.End();
        Assert.That(NewShare().TryReserve(100 * Large));
    }

    [Test]
    public void Reservation_CoversWhatTheConnectionBuffers()
    {
        RequestShare upload = Fill()[0];
        Assert.That(upload.TryBuffer(Large));
        Assert.That(upload.TryBuffer(Large + 1), Is.False);
        Assert.That(_memory.UsedBytes, Is.EqualTo(6 * Large));
    }

    [TestCase(1, ExpectedResult = "......")]
    [TestCase(2, ExpectedResult = "...xxx")]
    [TestCase(60, ExpectedResult = "xxxxxx")]
    public string SlowUploads_GiveWayToANewRequest_TheOldestLast(int seconds)
    {
        RequestShare[] uploads = Fill();
        _time.Pass(TimeSpan.FromSeconds(seconds));
        Assert.That(uploads.Any(static upload => upload.IsEvicted), Is.False);

        Assert.That(NewShare().TryReserve(Large), Is.EqualTo(seconds > 1));
        Assert.That(uploads[^1].TryKeep(), Is.EqualTo(seconds == 1));
        return string.Concat(uploads.Select(static upload => upload.IsEvicted ? 'x' : '.'));
    }

    [Test]
    public void Requests_ThatHaveArrived_AreNeverEvicted()
    {
        RequestShare[] requests = Fill();
        Assert.That(requests.All(static request => request.TryKeep()));
        _time.Pass(TimeSpan.FromHours(1));
        Assert.That(NewShare().TryReserve(Large), Is.False);
    }

    [Test]
    public void Share_AfterItsEviction_ServesTheNextRequest()
    {
        RequestShare evicted = Fill()[^1];
        _time.Pass(TimeSpan.FromSeconds(2));
        NewShare().TryReserve(Large);
        evicted.Release();
        Assert.That(evicted.TryReserve(Large), Is.False);

        evicted.End();
        Assert.That(evicted.TryReserve(Large) && evicted.TryKeep());
    }

    private RequestShare NewShare() => new(_memory, static () => { });

    private RequestShare[] Fill()
    {
        RequestShare[] shares = [.. Enumerable.Range(0, 6).Select(_ => NewShare())];
        Assert.That(shares.All(static share => share.TryReserve(Large)));
        return shares;
    }
}
