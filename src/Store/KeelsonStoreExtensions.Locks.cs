using Keelson.Base;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Locks;

namespace Keelson.Store;

// Leases that renew themselves, and what is built on them: locks and elections.
public static partial class KeelsonStoreExtensions
{
    /// <summary>Grants a lease and renews it until it is disposed.</summary>
    /// <param name="store">The store.</param>
    /// <param name="timeToLive">
    /// How long the lease outlives a program that ends without disposing it; rounded up to the store's minimum. It is
    /// renewed three times per time to live, and each renewal is a durable write.
    /// </param>
    /// <param name="timeProvider">The clock; null for the system's.</param>
    /// <param name="cancellationToken">Cancels the wait for the grant.</param>
    /// <exception cref="StoreException">LeaseTtlTooLarge.</exception>
    public static async ValueTask<RenewedLease> GrantRenewedLeaseAsync(
        this IKeelsonStore store,
        TimeSpan timeToLive,
        TimeProvider? timeProvider = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        timeProvider ??= TimeProvider.System;
        long began = timeProvider.GetTimestamp();
        LeaseGrant grant = await store.GrantLeaseAsync(timeToLive, cancellationToken: cancellationToken);
        return new RenewedLease(store, grant, began, timeProvider);
    }

    /// <summary>
    /// Waits for a lock and takes it. Waiters get it in order of arrival. It is released when it is disposed, or some
    /// time after its holder has died.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The name of the lock. Its keys lie below it: <c>name/…</c>.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async ValueTask<StoreLock> AcquireLockAsync(
        this IKeelsonStore store,
        Bytes name,
        StoreLockOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        options ??= new StoreLockOptions();
        while (true)
        {
            // Null means that the lease ended during the wait, which also gave up the place in the queue.
            if (await JoinAsync(store, name, options, waits: true, cancellationToken) is { } held)
            {
                return held;
            }
        }
    }

    /// <summary>Takes a lock if it is free.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The name of the lock. Its keys lie below it: <c>name/…</c>.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <returns>Null if somebody else has it or waits for it.</returns>
    public static async ValueTask<StoreLock?> TryAcquireLockAsync(
        this IKeelsonStore store,
        Bytes name,
        StoreLockOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return await store.GetLockHolderAsync(name, cancellationToken) is null
            ? await JoinAsync(store, name, options ?? new StoreLockOptions(), waits: false, cancellationToken)
            : null;
    }

    /// <summary>
    /// The holder of a lock, or the leader: a key with <see cref="StoreLockOptions.Holder"/> as its value and the
    /// fencing token as its create revision. Null if there is none. It is a read like <see cref="IKeelsonStore.Get"/>,
    /// so on a replicated store it may be behind.
    /// </summary>
    public static KeyValue? GetLockHolder(this IKeelsonStore store, Bytes name) =>
        LockQueue.FindHolder(store.Range(LockQueue.Below(name)), name);

    /// <summary>Like <see cref="GetLockHolder"/>, but linearizable.</summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The name of the lock or election.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public static async ValueTask<KeyValue?> GetLockHolderAsync(
        this IKeelsonStore store, Bytes name, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return LockQueue.FindHolder(
            await LatestReads.RangeAsync(store, LockQueue.Below(name), new StoreCaller(cancellationToken)), name);
    }

    /// <summary>
    /// Runs work on one leader among all who call this with the same name. When the leadership is lost, the work is
    /// cancelled, and begins again when this program leads once more. So does work that ends with a
    /// <see cref="StoreException"/> that <see cref="StoreException.IsTransient"/>, as it does without a majority.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="name">The name of the election: that of a lock, which the leader holds.</param>
    /// <param name="work">
    /// Receives the lock, and a token that is cancelled when the lock is lost or the caller cancels.
    /// </param>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait or the work.</param>
    /// <returns>A task that completes when the work has ended by itself; then somebody else may lead.</returns>
    public static async Task RunAsLeaderAsync(
        this IKeelsonStore store,
        Bytes name,
        Func<StoreLock, CancellationToken, Task> work,
        StoreLockOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        options ??= new StoreLockOptions();
        bool isDone = false;
        while (!isDone)
        {
            CallerContext.Leave();
            await using StoreLock held = await WaitToLeadAsync(store, name, options, cancellationToken);
            using var leading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, held.Lost);
            try
            {
                await work(held, leading.Token);
                isDone = !held.Lost.IsCancellationRequested;
            }
            catch (OperationCanceledException)
                when (held.Lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                // Somebody else leads now.
            }
            catch (StoreException exception) when (exception.IsTransient)
            {
                // The next term has another key, so a guarded write that timed out cannot take effect in it.
                await Task.Delay(RetryDelays.AfterFailure, options.TimeProvider, cancellationToken);
            }
        }
    }

    /// <summary>Retries while a replicated store is unavailable, so that there is a leader when it is back.</summary>
    private static async ValueTask<StoreLock> WaitToLeadAsync(
        IKeelsonStore store, Bytes name, StoreLockOptions options, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await store.AcquireLockAsync(name, options, cancellationToken);
            }
            catch (StoreException exception) when (exception.IsTransient || exception.Error == StoreError.NoSpace)
            {
                await Task.Delay(RetryDelays.AfterFailure, options.TimeProvider, cancellationToken);
            }
        }
    }

    /// <returns>Null if the lock is taken and the caller does not want to wait, or if the lease was lost.</returns>
    private static async ValueTask<StoreLock?> JoinAsync(
        IKeelsonStore store, Bytes name, StoreLockOptions options, bool waits, CancellationToken cancellationToken)
    {
        RenewedLease lease = await store.GrantRenewedLeaseAsync(
            options.TimeToLive, options.TimeProvider, cancellationToken);
        StoreLock? held = null;
        try
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lease.Lost);
            held = waits
                ? await LockLine.AcquireAsync(store, name, lease, options, linked.Token)
                : await TryOnceAsync(store, name, lease, options, linked.Token);
        }
        catch (Exception exception) when (IsLeaseLost(exception, lease) && !cancellationToken.IsCancellationRequested)
        {
            // The lease was lost before the lock was taken. The caller gets null, and may try again.
        }
        finally
        {
            if (held is null)
            {
                await lease.DisposeAsync();
            }
        }

        return held;
    }

    private static async ValueTask<StoreLock?> TryOnceAsync(
        IKeelsonStore store, Bytes name, RenewedLease lease, StoreLockOptions options, CancellationToken cancellation)
    {
        var queue = new LockQueue(store, name);
        LockPlace place = await queue.JoinAsync(lease.Id, options, reads: true, cancellation);
        return queue.IsFirst(place) ? new StoreLock(store, lease, place, queue.Revision) : null;
    }

    private static bool IsLeaseLost(Exception exception, RenewedLease lease) => exception switch
    {
        OperationCanceledException => lease.Lost.IsCancellationRequested,
        StoreException refused => refused.Error == StoreError.LeaseNotFound,
        _ => false,
    };
}
