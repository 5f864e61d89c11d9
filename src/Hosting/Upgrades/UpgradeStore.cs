using System.Text;
using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Hosting.Machines;
using Keelson.Rpc;

namespace Keelson.Hosting.Upgrades;

/// <summary>The plan of the cluster's latest upgrade.</summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class UpgradeStore(IKeyValueStore store)
{
    private static readonly byte[] Key = Encoding.UTF8.GetBytes(UpgradePaths.StoreKey);

    public async Task<StoredPlan> ReadAsync(CancellationToken stop)
    {
        using RangeReply reply = Require(await store.RangeAsync(new RangeCommand(KeyBounds.Single(Key)), stop));
        foreach (StoredValue found in reply.Values)
        {
            return new StoredPlan(Parse(found.Value.Span), found.ModRevision, reply.Header.Revision);
        }

        return new StoredPlan(null, default, reply.Header.Revision);
    }

    /// <summary>Does nothing if somebody else has changed the plan meanwhile.</summary>
    public async Task ReplaceAsync(StoredPlan read, UpgradePlan next, CancellationToken stop)
    {
        var put = new PutCommand(Key, JsonSerializer.SerializeToUtf8Bytes(next, UpgradeJson.Default.UpgradePlan));
        Require(await store.TxnAsync(
            new() { Compares = [TxnCompare.ModRevisionIs(Key, read.Version)], Success = [new TxnOperation.Put(put)] },
            stop));
    }

    /// <summary>Also returns if the watch ends.</summary>
    public async Task WaitForChangeAsync(StoredPlan read, CancellationToken stop)
    {
        var watch = new WatchCommand(KeyBounds.Single(Key)) { Start = new Revision(read.Revision.Value + 1) };
        await foreach (WatchReply reply in store.WatchAsync(watch, stop))
        {
            if (reply.Events.Count > 0 || reply.End is not null)
            {
                return;
            }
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

    private static T Require<T>(RpcResult<T> result)
        where T : class =>
        result.IsOK ? result.Value : throw new IOException($"the store says: {result.Status.Message}");
}

/// <param name="Plan">Null if the cluster has had no upgrade.</param>
/// <param name="Version">The version of the plan.</param>
/// <param name="Revision">At which it was read.</param>
internal sealed record StoredPlan(UpgradePlan? Plan, Revision Version, Revision Revision)
{
    /// <summary>Asking a machine for this makes it read its order, unless it knows this version.</summary>
    public string NoticePath => $"{UpgradePaths.Root}/{UpgradePaths.Notice}/{Version.Value}";
}
