using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.Machines.Membership;

/// <summary>What the keys that machines keep in the store have in common.</summary>
internal static class StoreCalls
{
    /// <exception cref="IOException">The store has failed.</exception>
    public static T Require<T>(RpcResult<T> result)
        where T : class =>
        result.IsOK ? result.Value : throw new IOException($"the store says: {result.Status.Message}");

    /// <summary>Also returns if the watch ends.</summary>
    public static async Task WaitForChangeAsync(
        this IKeyValueStore store, KeyBounds keys, Revision after, CancellationToken stop)
    {
        var watch = new WatchCommand(keys) { Start = new Revision(after.Value + 1) };
        await foreach (WatchReply reply in store.WatchAsync(watch, stop))
        {
            if (reply.Events.Count > 0 || reply.End is not null)
            {
                return;
            }
        }
    }
}
