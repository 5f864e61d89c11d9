using Keelson.Store;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Keelson.Extensions;

/// <summary>Checks the store with a write that goes through the log but changes nothing.</summary>
internal sealed class StoreHealthCheck(IKeelsonStore store) : IHealthCheck
{
    private static readonly Bytes Key = "health";

    // The condition never holds, since no revision is below 0. The put tests the disk reserve, which refuses only
    // requests that store data.
    private static readonly Transaction Probe = new()
    {
        When = [Condition.Create(Key, Comparison.Less, 0)],
        Then = [Operation.Put(Key, Key)],
    };

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            TransactionResult result = await store.TransactAsync(Probe, cancellationToken);
            if (store is IStoreHealth { Damage: { } damage })
            {
                return HealthCheckResult.Degraded(damage.Message, damage);
            }

            if (store is IStoreHealth { Alarm: { } alarm })
            {
                return HealthCheckResult.Degraded(alarm);
            }

            return HealthCheckResult.Healthy(
                data: new Dictionary<string, object> { ["revision"] = result.Revision.Value });
        }
        catch (StoreException exception) when (exception.Error == StoreError.NoSpace)
        {
            return HealthCheckResult.Degraded(exception.Message, exception);
        }
        catch (Exception exception) when (exception is StoreException or ObjectDisposedException)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, exception.Message, exception);
        }
    }
}
