using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.SignalR;

/// <summary>
/// The one key that this instance has for a hub. Each batch of messages overwrites it, and its lease deletes it when
/// the instance is gone. One write runs at a time.
/// </summary>
/// <remarks>
/// Each write is conditional on the one before. So it can be repeated when its response is lost, and one that was given
/// up can never follow a later one.
/// </remarks>
internal sealed class InstanceKey(BackplaneContext context)
{
    /// <summary>How long the others wait for the answers of an instance that was killed.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);

    private readonly Bytes _key = context.KeyPrefix + context.Instance;
    private RenewedLease? _lease;

    /// <summary>The revision of the last write; 0 while the key is missing.</summary>
    private Revision _written;

    /// <summary>The revision at which the key got its batch.</summary>
    public Revision Written => _written;

    /// <summary>Writes a batch once, however many attempts that takes.</summary>
    /// <param name="batch">It differs from all earlier ones.</param>
    public async Task WriteAsync(Bytes batch, CancellationToken cancellation)
    {
        // The lease of an attempt whose response was lost.
        LeaseId? inDoubt = null;
        while (true)
        {
            LeaseId? lease = null;
            try
            {
                lease = await LeaseAsync(cancellation);
                if (inDoubt is not null && _written == default && lease != inDoubt)
                {
                    // A missing key meets the condition also after it has held the batch. A repetition could then
                    // deliver the messages twice.
                    break;
                }

                if (await TryWriteAsync(batch, lease.Value, cancellation))
                {
                    return;
                }

                if (inDoubt is not null && _written == default)
                {
                    break;
                }
            }
            catch (StoreException exception) when (exception.Error == StoreError.LeaseNotFound)
            {
                await LeaveAsync();
            }
            catch (StoreException exception) when (exception.IsTransient)
            {
                if (exception.Error != StoreError.TooManyRequests)
                {
                    inDoubt ??= lease;
                }

                await Task.Delay(RetryDelays.UntilReady, context.Time, cancellation);
            }
        }

        throw new StoreException(
            StoreError.TimedOut, new IOException("this instance's key has expired with the proof of its write"));
    }

    /// <summary>Revokes the lease, which deletes the key.</summary>
    public async Task LeaveAsync()
    {
        if (Interlocked.Exchange(ref _lease, null) is { } lease)
        {
            await lease.DisposeAsync();
        }
    }

    /// <returns>Whether the key has the batch, from this attempt or an earlier one.</returns>
    private async Task<bool> TryWriteAsync(Bytes batch, LeaseId lease, CancellationToken cancellation)
    {
        TransactionResult result = await context.Store.TransactAsync(
            new Transaction
            {
                When = [Condition.Unchanged(_key, _written)],
                Then = [Operation.Put(_key, batch, new PutOptions { Lease = lease })],
                Otherwise = [Operation.Get(_key)],
            },
            cancellation);
        if (result.Succeeded)
        {
            _written = result.Revision;
            return true;
        }

        KeyValue? found = result.Results[0].KeyValues.SingleOrDefault();
        _written = found?.ModRevision ?? default;
        return found is not null && found.Value == batch;
    }

    private async ValueTask<LeaseId> LeaseAsync(CancellationToken cancellation)
    {
        if (_lease is { Lost.IsCancellationRequested: false } held)
        {
            return held.Id;
        }

        RenewedLease granted = await context.Store.GrantRenewedLeaseAsync(TimeToLive, context.Time, cancellation);
        granted.Lost.Register(() => context.Logger.InstanceCutOff(context.Hub));
        Interlocked.Exchange(ref _lease, granted);
        if (context.Stopping.IsCancellationRequested)
        {
            // The program has ended during the grant, and nobody else would stop the renewals.
            await LeaveAsync();
        }

        return granted.Id;
    }
}
