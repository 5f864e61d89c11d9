namespace Keelson.Store.Tests.Host;

/// <summary>All calls of the embedding API that may wait, except the one that closes the store.</summary>
internal static class EmbeddedCalls
{
    public static IReadOnlyList<(string Name, Func<KeyValueStore, Task> Call)> All { get; } =
    [
        ("put", static store => store.PutAsync("a", "b").AsTask()),
        ("create", static store => store.CreateAsync("c", "d").AsTask()),
        ("update", static store => store.UpdateAsync("c", "d", store.Revision).AsTask()),
        ("delete", static store => store.DeleteAsync("b").AsTask()),
        ("transaction",
            static store => store.TransactAsync(new Transaction { Then = [Operation.Put("a", "b")] }).AsTask()),
        ("put and wait", static store => Task.FromResult(store.Put("a", "b"))),
        ("delete and wait", static store => Task.FromResult(store.Delete("b"))),
        ("transact and wait", static store => Task.FromResult(store.Transact(new Transaction()))),
        ("lease", GrantKeepAndRevokeAsync),
        ("compact", static store => store.CompactAsync(store.Revision, physical: true).AsTask()),
        ("alarm", static store => store.DisarmAlarmAsync(StoreAlarm.NoSpace).AsTask()),
        ("hash", static store => store.HashAsync().AsTask()),
        ("snapshot", static store => store.SnapshotAsync(new MemoryStream()).AsTask()),
        ("watch", WatchAsync),
    ];

    /// <summary>
    /// Starts a call on a thread and blocks that thread until the call is done, like code on a UI thread. Continuations
    /// that are posted to the thread never run.
    /// </summary>
    /// <param name="isScheduler">Whether the thread has a task scheduler instead of a synchronization context.</param>
    public static Task BlockOnABusyThread(bool isScheduler, Func<Task> call)
    {
        TaskScheduler scheduler =
            isScheduler ? new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler : TaskScheduler.Default;
        return Task.Factory.StartNew(
            () =>
            {
                SynchronizationContext.SetSynchronizationContext(isScheduler ? null : new BusyContext());
                call().Wait();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            scheduler);
    }

    private static Task GrantKeepAndRevokeAsync(KeyValueStore store)
    {
        LeaseGrant lease = store.GrantLeaseAsync(TimeSpan.FromMinutes(1)).AsTask().GetAwaiter().GetResult();
        store.KeepLeaseAliveAsync(lease.Id).AsTask().GetAwaiter().GetResult();
        return store.RevokeLeaseAsync(lease.Id).AsTask();
    }

    /// <summary>Reads two items, of which the second comes later.</summary>
    private static Task WatchAsync(KeyValueStore store)
    {
        IAsyncEnumerator<WatchBatch> watch = store.WatchAsync("a", store.Revision.Next()).GetAsyncEnumerator();
        Task<bool> first = watch.MoveNextAsync().AsTask();
        store.PutAsync("a", "1").AsTask().GetAwaiter().GetResult();
        first.GetAwaiter().GetResult();
        Task<bool> second = watch.MoveNextAsync().AsTask();
        store.PutAsync("a", "2").AsTask().GetAwaiter().GetResult();
        second.GetAwaiter().GetResult();
        return watch.DisposeAsync().AsTask();
    }

    private sealed class BusyContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }
}
