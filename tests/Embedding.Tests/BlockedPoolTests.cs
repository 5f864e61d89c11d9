using System.Reflection;
using System.Runtime.CompilerServices;
using Keelson.Embedding.Tests.Queries;
using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>
/// Goal: code that waits for the results of asynchronous calls on all threads of the pool goes on, although the pool
/// adds a thread or two a second.
/// </summary>
[Category("Long")]
public sealed class BlockedPoolTests : StoreFixture
{
    private const int FurtherThreads = 200;

    private static readonly Type[] Faces =
    [
        typeof(KeyValueStore), typeof(KeelsonStoreExtensions), typeof(StoreCollection<int>), typeof(RenewedLease),
        typeof(CollectionQuery<int, int>), typeof(StoreIndex<int, int>),
    ];

    private static readonly ConditionalWeakTable<KeyValueStore, OrderBook> Books = [];

    /// <summary>Each is called by many; the number tells them apart.</summary>
    private static readonly Dictionary<string, Func<KeyValueStore, int, Task>> Calls = new()
    {
        ["PutAsync"] = static (store, caller) => store.PutAsync($"{caller}", "1").AsTask(),
        ["CreateAsync"] = static (store, caller) => store.CreateAsync($"{caller}", "1").AsTask(),
        ["UpdateAsync"] = static (store, caller) => store.UpdateAsync($"{caller}", "1", 0).AsTask(),
        ["DeleteAsync"] = static (store, caller) => store.DeleteAsync($"{caller}").AsTask(),
        ["TransactAsync"] = static (store, caller) =>
            store.TransactAsync(new Transaction { Then = [Operation.Put($"{caller}", "1")] }).AsTask(),
        ["CompactAsync"] = static async (store, caller) =>
        {
            PutResult put = await store.PutAsync($"{caller % 10}", "1");
            try
            {
                await store.CompactAsync(put.Revision, physical: true);
            }
            catch (StoreException refused) when (refused.Error == StoreError.Compacted)
            {
                // Another one compacted more.
            }
        },
        ["GrantLeaseAsync"] = static (store, _) => store.GrantLeaseAsync(TimeSpan.FromHours(1)).AsTask(),
        ["RevokeLeaseAsync"] = static (store, _) =>
            store.RevokeLeaseAsync(store.GrantLease(TimeSpan.FromHours(1)).Id).AsTask(),
        ["KeepLeaseAliveAsync"] = static (store, _) =>
            store.KeepLeaseAliveAsync(store.GrantLease(TimeSpan.FromHours(1)).Id).AsTask(),
        ["GrantRenewedLeaseAsync"] = static async (store, _) =>
            await (await store.GrantRenewedLeaseAsync(TimeSpan.FromHours(1))).DisposeAsync(),
        ["AcquireLockAsync"] = static async (store, caller) =>
            await (await store.AcquireLockAsync($"{caller % 50}")).DisposeAsync(),
        ["TryAcquireLockAsync"] = static async (store, caller) =>
            await (await store.TryAcquireLockAsync($"{caller}"))!.DisposeAsync(),
        ["RunAsLeaderAsync"] = static (store, caller) =>
            store.RunAsLeaderAsync($"{caller % 50}", static (_, _) => Task.CompletedTask),
        ["GetOrCreateAsync"] = static (store, caller) =>
            store.GetCollection<int>("c/").GetOrCreateAsync($"{caller}", static _ => ValueTask.FromResult(1)).AsTask(),
        ["ChangeAsync"] = static (store, caller) =>
            store.GetCollection<int>("c/").ChangeAsync($"{caller % 100}", static count => count + 1).AsTask(),
        ["EnumerateAsync"] = static async (store, _) =>
        {
            await foreach (KeyValue candidate in store.EnumerateAsync(new RangeQuery { Keys = KeyRange.All }))
            {
                Assert.That(candidate.Key.Length, Is.Positive);
            }
        },
        ["WatchAsync"] = static async (store, caller) =>
        {
            await using IAsyncEnumerator<WatchBatch> changes = store.WatchAsync($"{caller}").GetAsyncEnumerator();
            ValueTask<bool> change = changes.MoveNextAsync();
            await store.PutAsync($"{caller}", "1");
            await change;
        },
        ["GetAsync"] = static (store, caller) => store.GetCollection<int>("c/").GetAsync($"{caller}").AsTask(),
        ["RangeAsync"] = static (store, _) => store.RangeAsync(KeyRange.All).AsTask(),
        ["GetPageAsync"] = static (store, _) => store.GetPageAsync(KeyRange.All).AsTask(),
        ["GetLockHolderAsync"] = static (store, _) => store.GetLockHolderAsync("lock").AsTask(),
        ["GetLeaseTimeToLiveAsync"] = static (store, _) => store.GetLeaseTimeToLiveAsync(new(1)).AsTask(),
        ["ListLeasesAsync"] = static (store, _) => store.ListLeasesAsync().AsTask(),
        ["OpenViewAsync"] = static async (store, _) =>
            await (await store.GetCollection<int>("c/").OpenViewAsync()).DisposeAsync(),
        ["FindAsync"] = static async (store, caller) =>
        {
            await BookOf(store).Orders.PutAsync($"{caller}", new SampleOrder("ada", 1, caller));
            await BookOf(store).ByNumber.FindAsync(caller);
        },
        ["CountAsync"] = static async (store, caller) =>
        {
            await OrderBook.Plain(store).PutAsync($"{caller}", new SampleOrder("ada", 1));
            await BookOf(store).ByCustomer.CountAsync();
        },
        ["BuildAsync"] = static (store, _) => new OrderBook(store).ByTag.BuildAsync().AsTask(),
        ["ListUnreadableAsync"] = static (store, _) => BookOf(store).ByTag.ListUnreadableAsync().CountAsync().AsTask(),
        ["DropIndexAsync"] = static (store, _) => BookOf(store).Orders.DropIndexAsync("tag").AsTask(),
        ["ListIndexesAsync"] = static (store, _) => BookOf(store).Orders.ListIndexesAsync().AsTask(),
        ["LoadAsync"] = static (store, caller) =>
            BookOf(store).Orders.LoadAsync([new SampleOrder("ada", 1, caller)], static order => $"{order.Number}"),
        ["MigrateAsync"] = static async (store, caller) =>
        {
            await store.PutAsync($"m/{caller % 10}", "1");
            await store.GetCollection<int>("m/").Version(2, static _ => { }).MigrateAsync();
        },
        ["TransactAsync of collections"] = static (store, caller) => store.TransactAsync(async tx =>
        {
            StoreCollection<int> counts = store.GetCollection<int>("c/");
            tx.Put(counts, $"{caller % 100}", await tx.GetAsync(counts, $"{caller % 100}") + 1);
        }).AsTask(),
        ["ImportAsync"] = static (store, caller) =>
            store.ImportAsync([new KeyValuePair<Bytes, Bytes>($"{caller}", "1")]),
        ["SnapshotAsync"] = static (store, _) => store.SnapshotAsync(Stream.Null).AsTask(),
        ["HashAsync"] = static (store, _) => store.HashAsync().AsTask(),
        ["DisarmAlarmAsync"] = static (store, _) => store.DisarmAlarmAsync(StoreAlarm.NoSpace).AsTask(),
        ["DisposeAsync"] = static async (_, _) =>
        {
            await using var other = KeyValueStore.OpenInMemory();
            await other.PutAsync("ship", "1");
        },
    };

    private static IEnumerable<string> Names => Calls.Keys;

    [TestCaseSource(nameof(Names))]
    public void Call_WhoseResultIsAwaitedOnAllThreadsOfThePool_GoesOn(string name)
    {
        Store.Put("ship", "1");
        // The pool may have many threads from another test.
        int count = ThreadPool.ThreadCount + FurtherThreads;
        Task[] callers =
        [
            .. Enumerable.Range(0, count).Select(caller => Task.Run(() =>
            {
                for (int time = 0; time < 3; time++)
                {
                    Calls[name](Store, caller).GetAwaiter().GetResult();
                }
            })),
        ];
        Assert.That(Task.WaitAll(callers, TimeSpan.FromSeconds(20)), () =>
            $"{callers.Count(static caller => caller.IsCompleted)} of {count} have ended");
    }

    [Test]
    public void Calls_OfThePublicFace_AreAllAmongThese() => Assert.That(
        Faces.SelectMany(static type => type.GetMethods(
                BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly))
            .Select(static method => method.Name).Where(static name => name.EndsWith("Async", StringComparison.Ordinal))
            .Distinct().Except(Names),
        // It needs a file of its own, and reads that.
        Is.EqualTo(new[] { "RestoreAsync" }));

    private static OrderBook BookOf(KeyValueStore store) => Books.GetValue(store, static own => new OrderBook(own));
}
