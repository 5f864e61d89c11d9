using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>When a lease is renewed, and when its owner hears that it is lost; in virtual time.</summary>
public sealed class RenewedLeaseTests
{
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(15);

    [Test]
    public void Lease_InGoodTimes_IsRenewedThreeTimesInALife() => VirtualThread.Run(async time =>
    {
        List<double> renewals = [];
        await using RenewedLease lease = await GrantAsync(time, _ =>
        {
            renewals.Add(time.Passed.TotalSeconds);
            return new(true);
        });
        await Task.Delay(TimeSpan.FromSeconds(21), time);
        Assert.That(renewals, Is.EqualTo(new[] { 5, 10, 15, 20 }));
        Assert.That(lease.Lost.IsCancellationRequested, Is.False);
    });

    [Test]
    public void Lease_ThatTheStoreDoesNotKnow_IsLostAtOnce() =>
        LoseAfter(5, static (_, _) => new(false));

    [Test]
    public void Lease_WhoseRenewalsFail_IsLostWhenItsTimeIsUp() =>
        LoseAfter(20, static (time, _) =>
            time.Passed.TotalSeconds <= 5 ? new(true) : throw new StoreException(StoreError.TimedOut));

    [Test]
    public void Lease_WhoseRenewalHangs_IsLostWhenItsTimeIsUp() =>
        LoseAfter(15, static async (time, cancellation) =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellation);
            return true;
        });

    /// <summary>A cluster may have no majority for a while, and says so at once or after seven seconds.</summary>
    [Test]
    public void Lease_WhoseStoreAnswersAgainInTime_IsKept([Values(0, 7)] int seconds) => VirtualThread.Run(async time =>
    {
        await using RenewedLease lease = await GrantAsync(time, async cancellation =>
        {
            if (time.Passed.TotalSeconds is >= 5 and < 12)
            {
                await Task.Delay(TimeSpan.FromSeconds(seconds), time, cancellation);
                throw new StoreException(StoreError.TimedOut);
            }

            return true;
        });
        await Task.Delay(TimeSpan.FromMinutes(1), time);
        Assert.That(lease.Lost.IsCancellationRequested, Is.False);
    });

    /// <summary>No timer runs for that long.</summary>
    [Test]
    public async Task Lock_ForAYear_IsReleased()
    {
        await using var store = KeyValueStore.OpenInMemory();
        var options = new StoreLockOptions { TimeToLive = TimeSpan.FromDays(365) };
        await using (await store.AcquireLockAsync("a", options))
        {
        }

        Assert.That(store.GetLockHolder("a"), Is.Null);
    }

    [Test]
    public void Lease_Disposed_IsNeitherLostNorRenewed() => VirtualThread.Run(async time =>
    {
        int renewals = 0;
        RenewedLease lease = await GrantAsync(time, _ => new(++renewals > 0));
        await lease.DisposeAsync();
        await Task.Delay(Life * 2, time);
        Assert.That((renewals, lease.Lost.IsCancellationRequested), Is.EqualTo((0, false)));
    });

    [Test]
    public void Dispose_WhileARenewalFails_DoesNotFail() => VirtualThread.Run(async time =>
    {
        var response = new TaskCompletionSource<bool>();
        RenewedLease lease = await GrantAsync(time, _ => new(response.Task));
        await Task.Delay(Life / 2, time);
        ValueTask disposing = lease.DisposeAsync();
        response.SetException(new StoreException(StoreError.Stopped));
        await disposing;
    });

    /// <summary>What waits for the loss goes on at once, on the thread that tells it.</summary>
    [Test]
    public async Task Dispose_ByWhoeverHearsOfTheLoss_MayBlock()
    {
        var response = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        RenewedLease lease = await LeasesOnly.Create(_ => new(response.Task))
            .GrantRenewedLeaseAsync(TimeSpan.FromSeconds(1));
        var disposed = new TaskCompletionSource();
        lease.Lost.Register(() =>
        {
            lease.DisposeAsync().AsTask().Wait();
            disposed.SetResult();
        });
        response.SetResult(false);
        await disposed.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static void LoseAfter(int seconds, Func<VirtualTime, CancellationToken, ValueTask<bool>> renew) =>
        VirtualThread.Run(async time =>
        {
            await using RenewedLease lease = await GrantAsync(time, cancellation => renew(time, cancellation));
            await VirtualThread.CatchAsync(Task.Delay(TimeSpan.FromDays(1), time, lease.Lost));
            Assert.That(time.Passed, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
        });

    private static async Task<RenewedLease> GrantAsync(
        VirtualTime time, Func<CancellationToken, ValueTask<bool>> renew) =>
        await LeasesOnly.Create(renew).GrantRenewedLeaseAsync(Life, time);
}
