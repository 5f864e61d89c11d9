using System.Diagnostics;
using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>
/// A lease that renews itself until it is disposed, which revokes it and deletes its keys. If the program ends without
/// that, the lease ends after its time to live.
/// </summary>
public sealed class RenewedLease : IAsyncDisposable
{
    private const int RenewalsPerTtl = 3;

    /// <summary>The delay before a failed renewal is retried, as in etcd's clients.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Timers run for some weeks at most.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(1);

    private readonly IKeelsonStore _store;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _stopped = new();

    /// <summary>
    /// Wakes the renewal loop on the thread that completes it. A cancelled delay would need a pool thread, and a
    /// program may block all of those waiting for its leases to end.
    /// </summary>
    private readonly TaskCompletionSource _ending = new();
    private readonly Task _renewals;
    private long _renewed;
    private TimeSpan _promised;
    private bool _hasFailed;

    /// <param name="store">The store that granted the lease.</param>
    /// <param name="grant">The lease.</param>
    /// <param name="granted">A timestamp of the clock from before the store granted the lease.</param>
    /// <param name="time">The clock.</param>
    internal RenewedLease(IKeelsonStore store, LeaseGrant grant, long granted, TimeProvider time)
    {
        _store = store;
        _time = time;
        _renewed = granted;
        Id = grant.Id;
        TimeToLive = _promised = grant.TimeToLive;
        _renewals = RenewAsync();
    }

    /// <summary>The id, for <see cref="PutOptions.Lease"/>.</summary>
    public LeaseId Id { get; }

    /// <summary>How long the lease lives without a renewal.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>
    /// Is cancelled when the lease was lost: somebody revoked it, or the store did not renew it in time. Its keys are
    /// gone then, or soon will be, and whatever depends on them must stop.
    /// </summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// Ends the lease and deletes its keys. If the store is not there any more, the lease ends by itself.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopped.IsCancellationRequested)
        {
            return;
        }

        _stopped.Cancel();
        _ending.TrySetResult();
        // The renewal loop ends only after all callbacks of Lost have returned, and one of them may be waiting for this
        // call.
        if (!_lost.IsCancellationRequested)
        {
            await _renewals;
        }

        if (_lost.IsCancellationRequested)
        {
            return;
        }

        try
        {
            await _store.RevokeLeaseAsync(Id);
        }
        catch (Exception exception) when (exception is StoreException or ObjectDisposedException)
        {
            // The lease has ended already, or will when nobody renews it.
        }
    }

    private TimeSpan Left => _promised - _time.GetElapsedTime(_renewed);

    /// <summary>The time until the next renewal.</summary>
    private TimeSpan RenewalDelay => _hasFailed ? RetryDelay : TimeToLive / RenewalsPerTtl;

    /// <summary>The given time, capped at what is left of the lease.</summary>
    private TimeSpan LeftOf(TimeSpan time) =>
        TimeSpan.FromTicks(Math.Clamp(Left.Ticks, 0, Math.Min(time.Ticks, WaitMax.Ticks)));

    private async Task RenewAsync()
    {
        // Renewals outlast the call that took the lease, and would extend its trace for ever.
        Activity.Current = null;
        try
        {
            do
            {
                await SleepAsync(LeftOf(RenewalDelay));
            }
            while (Left > TimeSpan.Zero && await TryRenewAsync());

            _lost.Cancel();
        }
        catch (Exception) when (_stopped.IsCancellationRequested)
        {
            // The owner has disposed the lease, and perhaps the store, too.
        }
    }

    private async Task SleepAsync(TimeSpan time)
    {
        using var over = new CancellationTokenSource();
        await Task.WhenAny(_ending.Task, Task.Delay(time, _time, over.Token));
        over.Cancel();
        _stopped.Token.ThrowIfCancellationRequested();
    }

    /// <returns>False if the lease has ended. True after an error: there may be time for another attempt.</returns>
    private async Task<bool> TryRenewAsync()
    {
        // The new TTL is counted from before the call, so that it never ends later here than in the store.
        long began = _time.GetTimestamp();
        using var deadline = new CancellationTokenSource(LeftOf(Left), _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, _stopped.Token);
        try
        {
            TimeSpan promised = await RenewOnceAsync(linked.Token);
            (_renewed, _promised) = (began, promised);
            _hasFailed = promised < TimeToLive;
            return promised > TimeSpan.Zero;
        }
        catch (Exception) when (!_stopped.IsCancellationRequested)
        {
            _hasFailed = true;
            return true;
        }
    }

    private async ValueTask<TimeSpan> RenewOnceAsync(CancellationToken cancellation)
    {
        if (_store is IServerStore server)
        {
            return await server.RenewAsync(Id, cancellation);
        }

        return await _store.KeepLeaseAliveAsync(Id, cancellation) ? TimeToLive : TimeSpan.Zero;
    }
}
