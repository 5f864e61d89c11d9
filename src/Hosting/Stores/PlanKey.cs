using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.Hosting.Stores;

/// <summary>The key in the store with a plan that all masters follow, such as a rotation's or an upgrade's.</summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class PlanKey(IKeyValueStore store, string name)
{
    public byte[] Bytes { get; } = Encoding.UTF8.GetBytes(name);

    /// <param name="keys">The plan's key, and any that belong to it.</param>
    public async Task<RangeReply> ReadAsync(KeyBounds keys, CancellationToken stop) =>
        Require(await store.RangeAsync(new RangeCommand(keys), stop));

    /// <summary>Does nothing if the plan has another version by now.</summary>
    public async Task WriteAsync(Revision version, TxnOperation write, CancellationToken stop) => Require(
        await store.TxnAsync(new() { Compares = [TxnCompare.ModRevisionIs(Bytes, version)], Success = [write] }, stop));

    /// <summary>Also returns if the watch ends.</summary>
    public async Task WaitForChangeAsync(Revision after, CancellationToken stop)
    {
        var watch = new WatchCommand(KeyBounds.Single(Bytes)) { Start = new Revision(after.Value + 1) };
        await foreach (WatchReply reply in store.WatchAsync(watch, stop))
        {
            if (reply.Events.Count > 0 || reply.End is not null)
            {
                return;
            }
        }
    }

    private static T Require<T>(RpcResult<T> result)
        where T : class =>
        result.IsOK ? result.Value : throw new IOException($"the store says: {result.Status.Message}");
}
