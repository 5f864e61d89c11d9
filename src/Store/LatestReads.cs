using System.Runtime.CompilerServices;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

/// <summary>
/// Linearizable reads for the helpers, from any implementation of <see cref="IKeelsonStore"/>, also a program's
/// own that has only the synchronous reads.
/// </summary>
/// <remarks>
/// A program's own store gets the one synchronous read and no other call. If it passes that on to a replica, the
/// replica notices by <see cref="Arrive"/> that the latest state is wanted. The first such read blocks until the
/// replica is current. Later ones know the replica behind the wrapper, and await it beforehand.
/// </remarks>
internal static class LatestReads
{
    private static readonly AsyncLocal<RunningRead?> Running = new();
    private static readonly ConditionalWeakTable<IKeelsonStore, KeyValueStore> Replicas = [];

    public static ValueTask<KeyValue?> GetAsync(IKeelsonStore store, Bytes key, StoreCaller caller) =>
        caller.Waits || IsMock(store)
            ? ReadAsync(store, key, static (store, key) => store.Get(key), caller)
            : store.GetAsync(key, caller.Cancellation);

    public static ValueTask<RangeResult> RangeAsync(IKeelsonStore store, RangeQuery query, StoreCaller caller) =>
        caller.Waits || IsMock(store)
            ? ReadAsync(store, query, static (store, query) => store.Range(query), caller)
            : store.RangeAsync(query, caller.Cancellation);

    public static RangeResult Range(IKeelsonStore store, RangeQuery query) =>
        CallerThread.Wait(RangeAsync(store, query, StoreCaller.Waiting));

    /// <summary>Makes a synchronous read that shows every write that has completed anywhere.</summary>
    /// <exception cref="StoreException">TimedOut: a replicated store has no majority.</exception>
    public static async ValueTask<T> ReadAsync<TArgument, T>(
        IKeelsonStore store, TArgument argument, Func<IKeelsonStore, TArgument, T> read, StoreCaller caller)
    {
        caller.Cancellation.ThrowIfCancellationRequested();
        if (store is KeyValueStore { IsReplicated: false } or IServerStore)
        {
            return read(store, argument);
        }

        var running = new RunningRead(store);
        if (Replicas.TryGetValue(store, out KeyValueStore? replica) && !replica.IsDisposed)
        {
            await caller.LeaveAsync();
            await replica.SynchronizeAsync(caller);
            running.Current = replica;
        }

        Running.Value = running;
        try
        {
            return read(store, argument);
        }
        finally
        {
            // Tasks that the wrapper has started keep the value.
            running.HasEnded = true;
        }
    }

    /// <summary>Called by a replica before each of its local reads.</summary>
    public static void Arrive(KeyValueStore replica)
    {
        if (Running.Value is { HasEnded: false } running && running.Current != replica)
        {
            Replicas.AddOrUpdate(running.Store, replica);
            CallerThread.Wait(replica.SynchronizeAsync(StoreCaller.Waiting));
            running.Current = replica;
        }
    }

    /// <summary>
    /// Libraries for mocks generate a class that also replaces an interface's default methods. A test that has set up
    /// only <c>Get</c> would then read nothing.
    /// </summary>
    private static bool IsMock(IKeelsonStore store) =>
        store is not (KeyValueStore or IServerStore) && store.GetType().Assembly.IsDynamic;

    private sealed class RunningRead(IKeelsonStore store)
    {
        public IKeelsonStore Store => store;

        /// <summary>The replica that has caught up since this read began.</summary>
        public KeyValueStore? Current { get; set; }

        public bool HasEnded { get; set; }
    }
}
