using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

/// <summary>
/// Linearizable reads for the helpers, from any implementation of <see cref="IKeelsonStore"/>, also one that was
/// written before the interface had asynchronous reads.
/// </summary>
internal static class LatestReads
{
    private static readonly Transaction Empty = new();

    public static async ValueTask<KeyValue?> GetAsync(IKeelsonStore store, Bytes key, StoreCaller caller)
    {
        if (!caller.Waits && !IsMock(store))
        {
            return await store.GetAsync(key, caller.Cancellation);
        }

        await SynchronizeAsync(store, caller);
        return store.Get(key);
    }

    public static async ValueTask<RangeResult> RangeAsync(IKeelsonStore store, RangeQuery query, StoreCaller caller)
    {
        if (!caller.Waits && !IsMock(store))
        {
            return await store.RangeAsync(query, caller.Cancellation);
        }

        await SynchronizeAsync(store, caller);
        return store.Range(query);
    }

    public static RangeResult Range(IKeelsonStore store, RangeQuery query) =>
        CallerThread.Wait(RangeAsync(store, query, StoreCaller.Waiting));

    /// <summary>
    /// Waits until synchronous reads show every write that has completed anywhere. An empty transaction does that, and
    /// a program's wrapper around a store passes it on like any other.
    /// </summary>
    /// <exception cref="StoreException">TimedOut: a replicated store has no majority.</exception>
    public static async ValueTask SynchronizeAsync(IKeelsonStore store, StoreCaller caller)
    {
        caller.Cancellation.ThrowIfCancellationRequested();
        if (store is KeyValueStore { IsReplicated: false } or IServerStore)
        {
            return;
        }

        try
        {
            await StartAsync(store, caller);
        }
        catch (Exception exception) when (exception is NotSupportedException or NotImplementedException)
        {
            // The store of a program's tests may lack transactions. Such a store is not replicated.
        }
    }

    /// <summary>
    /// Libraries for mocks generate a class that also replaces an interface's default methods. A test that has set up
    /// only <c>Get</c> would then read nothing.
    /// </summary>
    private static bool IsMock(IKeelsonStore store) =>
        store is not (KeyValueStore or IServerStore) && store.GetType().Assembly.IsDynamic;

    private static ValueTask<TransactionResult> StartAsync(IKeelsonStore store, StoreCaller caller) =>
        caller.Waits ? new(store.Transact(Empty)) : store.TransactAsync(Empty, caller.Cancellation);
}
