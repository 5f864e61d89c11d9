using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

/// <summary>
/// Waits until a store's reads show every write that has completed anywhere. A member of a cluster reads its own copy,
/// which may be behind, so code that acts on what it reads calls this first. It runs an empty transaction, because a
/// program's wrapper around <see cref="IKeelsonStore"/> passes that on like any other.
/// </summary>
internal static class CompletedWrites
{
    private static readonly Transaction Empty = new();

    /// <exception cref="StoreException">TimedOut: a replicated store has no majority.</exception>
    public static void Wait(IKeelsonStore store) => CallerThread.Wait(WaitAsync(store, StoreCaller.Waiting));

    /// <inheritdoc cref="Wait"/>
    public static async ValueTask WaitAsync(IKeelsonStore store, StoreCaller caller)
    {
        if (store is KeyValueStore { IsReplicated: false })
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

    private static ValueTask<TransactionResult> StartAsync(IKeelsonStore store, StoreCaller caller) =>
        caller.Waits ? new(store.Transact(Empty)) : store.TransactAsync(Empty, caller.Cancellation);
}
