using Keelson.Base.Tasks;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Client.Elections;

/// <summary>Lets one of several processes do some work: the one that holds a lease.</summary>
public sealed class LeaderElector
{
    private readonly ApiClient _client;
    private readonly LeaderElectionOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Backoff _jitter;

    /// <summary>The lease as it was last seen; null before that.</summary>
    private Lease? _seen;

    /// <summary>
    /// When <see cref="_seen"/> was first seen in this state. After our own write this is when the request began,
    /// because others may have seen the lease before we had the response.
    /// </summary>
    private long _seenAt;

    /// <summary>Whether <see cref="_seen"/> was tied to a term of the store that had ended by then.</summary>
    private bool _hasTermEnded;

    /// <summary>Whether the lease was found to be deleted after <see cref="_seen"/>.</summary>
    private bool _isDeleted;

    /// <summary>When this candidate last wrote the lease, and for how long reads may renew it.</summary>
    private (long At, TimeSpan Pause) _written;

    /// <summary>The store's term as this leader last saw it, and since when.</summary>
    private (StoreTerm Term, long Since) _store;

    /// <summary>The store's last term in which this candidate has made way for the store's leader.</summary>
    private long _handedOverTerm;

    /// <exception cref="ArgumentException">The times do not fit together.</exception>
    public LeaderElector(ApiClient client, LeaderElectionOptions options, TimeProvider time, ILogger logger)
    {
        options.Validate();
        _client = client;
        _options = options;
        _time = time.Steady();
        _logger = logger;
        _jitter = new Backoff(time, options.Identity);
    }

    /// <summary>The identity of the leader that was last seen; empty if none was.</summary>
    public string Leader => _seen?.Spec.HolderIdentity ?? "";

    /// <summary>
    /// How often the lease has changed hands. With <see cref="Leader"/> it names one term of one leader.
    /// </summary>
    public int Transitions => _seen?.Spec.LeaseTransitions ?? 0;

    /// <summary>
    /// The term in which this candidate leads, or would: a write that names it is refused after the term.
    /// </summary>
    public LeaseTerm Term => new(_options.Namespace, _options.Name, _options.Identity, Transitions);

    private bool IsLeader => Leader == _options.Identity;

    /// <summary>How much longer this leader may renew its lease by reading it.</summary>
    private TimeSpan UntilWrite => _written.Pause - _time.GetElapsedTime(_written.At);

    /// <summary>Whether the lease is tied to the term in which this candidate leads the store.</summary>
    private bool IsTied => _options.ReadStoreTerm() is { Leader: StoreLeader.ThisCandidate } store
        && store.Number == StoreFollowing.TermOf(_seen);

    /// <summary>
    /// Waits for the lease, then works while it is held. Returns when the work has ended: by itself, or because the
    /// lease was lost, which cancels the work.
    /// </summary>
    /// <param name="work">The work has to stop soon when it is cancelled, because somebody else leads then.</param>
    /// <param name="cancellation">Ends the wait or the work.</param>
    /// <exception cref="OperationCanceledException">The wait was given up.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellation)
    {
        while (!await TryHoldAsync(cancellation))
        {
            // The others wait for the store's leader, so it must not dawdle.
            TimeSpan delay = _options.ReadStoreTerm().Leader == StoreLeader.ThisCandidate
                ? _options.RetryPeriod
                : _jitter.Jitter(_options.RetryPeriod, ElectionRules.JitterFactor);
            await Task.Delay(delay, _time, cancellation);
        }

        _logger.LeadershipWon(_options.Name, _options.Identity);
        Record("became leader");
        using var leading = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task working = WorkAsync(work, leading.Cancel, leading.Token);
        await RenewAsync(leading.Token);
        leading.Cancel();
        try
        {
            await working;
        }
        finally
        {
            await ReleaseAsync();
        }
    }

    /// <summary>Runs the work, and stops the renewals when it has ended.</summary>
    private static async Task WorkAsync(
        Func<CancellationToken, Task> work, Action stopRenewals, CancellationToken cancellation)
    {
        try
        {
            await work(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The lease is lost, or the caller has cancelled.
        }
        finally
        {
            stopRenewals();
        }
    }

    /// <summary>Keeps the lease until that fails for too long, another should lead, or it is cancelled.</summary>
    private async Task RenewAsync(CancellationToken cancellation)
    {
        try
        {
            while (!ShouldHandOver())
            {
                using var deadline = new CancellationTokenSource(FindDeadline(), _time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
                do
                {
                    TimeSpan delay = IsTied ? _time.UntilAlignedTick(_options.RetryPeriod) : _options.RetryPeriod;
                    await Task.Delay(delay, _time, either.Token);
                }
                while (!await TryHoldAsync(either.Token));
            }

            _handedOverTerm = _store.Term.Number;
            _logger.LeadershipHandedOver(_options.Name, _options.Identity);
        }
        catch (OperationCanceledException)
        {
            if (!cancellation.IsCancellationRequested)
            {
                _logger.LeadershipLost(_options.Name, _options.Identity);
                Record("stopped leading");
            }
        }
    }

    /// <summary>True at most once in a term of the store, since its leader may be unable to take the lease.</summary>
    private bool ShouldHandOver()
    {
        StoreTerm store = _options.ReadStoreTerm();
        if (store != _store.Term)
        {
            _store = (store, _time.GetTimestamp());
        }

        return store.Leader == StoreLeader.OtherCandidate && store.Number != _handedOverTerm
            && _time.GetElapsedTime(_store.Since) >= StoreFollowing.HandoverDelay;
    }

    /// <summary>Takes or renews the lease.</summary>
    /// <returns>False if somebody else has it, or if the server does not respond as it should.</returns>
    private async Task<bool> TryHoldAsync(CancellationToken cancellation)
    {
        try
        {
            return (IsLeader && !IsExpired() && await TryRenewAsync(cancellation))
                || await TryReadAndWriteAsync(cancellation);
        }
        catch (Exception exception)
        {
            cancellation.ThrowIfCancellationRequested();
            _logger.LeaseFailed(_options.Name, exception.Message);
            return false;
        }
    }

    private async Task<bool> TryRenewAsync(CancellationToken cancellation)
    {
        if (!IsTied || UntilWrite <= TimeSpan.Zero)
        {
            return await TryWriteAsync(_seen, cancellation);
        }

        long start = _time.GetTimestamp();
        Lease? found = await _client.FindAsync<Lease>(_options.Namespace, _options.Name, cancellation);
        if (found?.Metadata.ResourceVersion != _seen!.Metadata.ResourceVersion || !IsTied)
        {
            return false;
        }

        _seenAt = start;
        return !IsExpired();
    }

    private async Task<bool> TryReadAndWriteAsync(CancellationToken cancellation)
    {
        Lease? found = await _client.FindAsync<Lease>(_options.Namespace, _options.Name, cancellation);
        if (found is not null && !found.Spec.DeepEquals(_seen?.Spec))
        {
            Observe(found, _time.GetTimestamp());
        }
        else if (found is null && !IsLeader && !_isDeleted)
        {
            // The holder may have renewed it just before the deletion, and then still works.
            (_isDeleted, _seenAt) = (true, _time.GetTimestamp());
        }

        StoreTerm store = _options.ReadStoreTerm();
        if (!IsLeader && !_hasTermEnded && store.Number > StoreFollowing.TermOf(_seen))
        {
            (_hasTermEnded, _seenAt) = (true, _time.GetTimestamp());
        }

        TimeSpan wait = Leader.Length == 0 ? TimeSpan.Zero : FindDuration();

        // People delete a lease that would block everybody for long, so it then counts only for a usual time.
        TimeSpan usual = TimeSpan.FromTicks(Math.Max(_options.LeaseDuration.Ticks, StoreFollowing.LeaseDuration.Ticks));
        if (_isDeleted && wait > usual)
        {
            wait = usual;
        }

        if (store.Leader == StoreLeader.OtherCandidate)
        {
            wait += StoreFollowing.HeadStart;
        }

        bool isFree = _seen is null || IsLeader || _time.GetElapsedTime(_seenAt) >= wait;
        return isFree && await TryWriteAsync(found, cancellation);
    }

    /// <returns>False if another candidate was faster.</returns>
    private async Task<bool> TryWriteAsync(Lease? before, CancellationToken cancellation)
    {
        Lease lease = before?.Clone() ?? new Lease();
        lease.Metadata.Namespace = _options.Namespace;
        lease.Metadata.Name = _options.Name;
        // The count of transitions outlasts a deletion, because the holder's writes name it.
        lease.Spec = ElectionRules.Hold((before ?? _seen)?.Spec, _options, _time.GetUtcNow());
        StoreFollowing.Tie(lease, _options.ReadStoreTerm());
        long start = _time.GetTimestamp();
        // The pause ends between two attempts, so that the next write falls on the tick.
        TimeSpan pause = _time.UntilAlignedTick(StoreFollowing.WritePeriod) - (_options.RetryPeriod / 2);
        try
        {
            lease = before is null
                ? await _client.CreateAsync(lease, cancellation)
                : await _client.UpdateAsync(lease, cancellation);
            Observe(lease, start);
            _written = (start, pause);
            // The response may have come so late that others have taken over.
            return !IsExpired();
        }
        catch (ApiException exception) when (exception.IsConflict || exception.IsAlreadyExists || exception.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>Lets the next leader begin at once instead of after the lease's duration.</summary>
    private async Task ReleaseAsync()
    {
        if (!IsLeader || IsExpired())
        {
            return;
        }

        Lease lease = _seen!.Clone();
        lease.Spec = ElectionRules.Release(lease.Spec, _time.GetUtcNow());
        using var deadline = new CancellationTokenSource(_options.RenewDeadline, _time);
        try
        {
            Observe(await _client.UpdateAsync(lease, deadline.Token), _time.GetTimestamp());
        }
        catch (Exception exception)
        {
            _logger.LeaseFailed(_options.Name, exception.Message);
        }
    }

    /// <summary>
    /// When to give up if the next renewal fails: before the lease ends, however slow the last one was.
    /// </summary>
    private TimeSpan FindDeadline()
    {
        TimeSpan usual = _options.RetryPeriod + _options.RenewDeadline;
        TimeSpan left = _options.LeaseDuration - _time.GetElapsedTime(_seenAt);
        return left < TimeSpan.Zero ? TimeSpan.Zero : left < usual ? left : usual;
    }

    private void Record(string what) =>
        _options.Events?.Normal(_seen!, "LeaderElection", $"{_options.Identity} {what}");

    /// <summary>Time is measured by this candidate's own clock, since the clocks of others may be wrong.</summary>
    private bool IsExpired() => _seen is null || _time.GetElapsedTime(_seenAt) >= FindDuration();

    /// <summary>A tied lease is a short one to its holder, and to all others once its term has ended.</summary>
    private TimeSpan FindDuration() => StoreFollowing.TermOf(_seen) is not null && (IsLeader || _hasTermEnded)
        ? _options.LeaseDuration
        : TimeSpan.FromSeconds(_seen!.Spec.LeaseDurationSeconds ?? 0);

    private void Observe(Lease lease, long at)
    {
        _seen = lease;
        _seenAt = at;
        _hasTermEnded = false;
        _isDeleted = false;
    }
}
