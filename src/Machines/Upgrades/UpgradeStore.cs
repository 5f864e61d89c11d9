using System.Text.Json;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;

namespace Keelson.Machines.Upgrades;

/// <summary>The plan of the cluster's latest upgrade.</summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class UpgradeStore(IKeyValueStore store)
{
    private readonly PlanKey _key = new(store, UpgradePaths.StoreKey);

    public async Task<StoredPlan> ReadAsync(CancellationToken stop)
    {
        using RangeReply reply = await _key.ReadAsync(KeyBounds.Single(_key.Bytes), stop);
        foreach (StoredValue found in reply.Values)
        {
            return new StoredPlan(Parse(found.Value.Span), found.ModRevision, reply.Header.Revision);
        }

        return new StoredPlan(null, default, reply.Header.Revision);
    }

    /// <summary>Does nothing if somebody else has changed the plan meanwhile.</summary>
    public Task ReplaceAsync(StoredPlan read, UpgradePlan next, CancellationToken stop)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(next, UpgradeJson.Default.UpgradePlan);
        return _key.WriteAsync(read.Version, new TxnOperation.Put(new PutCommand(_key.Bytes, value)), stop);
    }

    /// <inheritdoc cref="PlanKey.WaitForChangeAsync"/>
    public Task WaitForChangeAsync(StoredPlan read, CancellationToken stop) =>
        _key.WaitForChangeAsync(read.Revision, stop);

    /// <summary>
    /// Returns once no upgrade may go back. Changes that the former program would not expect wait for this. A store
    /// that fails is asked again.
    /// </summary>
    public async Task WaitUntilSettledAsync(TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                StoredPlan read = await ReadAsync(stop);
                if (read.Plan is not { MayGoBack: true })
                {
                    return;
                }

                await WaitForChangeAsync(read, stop);
            }
            catch (IOException)
            {
                // A store that fails is reported elsewhere.
            }

            await Task.Delay(RetryDelays.AfterFailure, time, stop);
        }
    }

    private static UpgradePlan? Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return JsonSerializer.Deserialize(value, UpgradeJson.Default.UpgradePlan);
        }
        catch (JsonException exception)
        {
            throw new IOException($"the key {UpgradePaths.StoreKey} has no plan: {exception.Message}", exception);
        }
    }
}

/// <param name="Plan">Null if the cluster has had no upgrade.</param>
/// <param name="Version">The version of the plan.</param>
/// <param name="Revision">At which it was read.</param>
internal sealed record StoredPlan(UpgradePlan? Plan, Revision Version, Revision Revision)
{
    /// <summary>Asking a machine for this makes it read its order, unless it knows this version.</summary>
    public string NoticePath => $"{UpgradePaths.Root}/{UpgradePaths.Notice}/{Version.Value}";
}
