using Keelson.Base.Identity;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: whatever happens to a collection or its index, a query is right, or it fails and says why.</summary>
public sealed class IndexTests : StoreFixture
{
    private static readonly SampleOrder Ada = new("ada", 1, Number: 7);

    [Test]
    public async Task Token_OfAnotherIndex_IsRefused()
    {
        StoreCollection<int> counts = Store.GetCollection<int>("counts/");
        var rising = counts.AddIndex("rising", static count => count);
        var falling = counts.AddIndex("falling", static count => -count);
        await counts.PutAsync("a", 1);
        await counts.PutAsync("b", 2);
        await falling.GetPageAsync(1);
        string? token = (await rising.GetPageAsync(1)).ContinuationToken;

        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await falling.GetPageAsync(1, token));
        Assert.That(refusal!.Error, Is.EqualTo(StoreError.Malformed));
    }

    [Test]
    public async Task Collection_CreatesUpdatesAndFinds_WithOrWithoutAnIndex([Values] bool isIndexed)
    {
        StoreCollection<int> counts = Store.GetCollection<int>("counts/");
        CollectionQuery<int, int>? byCount = isIndexed ? counts.AddIndex("count", static count => count) : null;
        Assert.That(await counts.FindAsync("a"), Is.Null);
        Revision created = (await counts.CreateAsync("a", 0)).Revision;

        Assert.That(await counts.FindAsync("a"), Is.EqualTo(new CollectionItem<int>("a", 0, created)));
        Assert.That(await counts.CreateAsync("a", 1) is { Succeeded: false, Existing: { } old } && old.Value == "0");
        Assert.That((await counts.UpdateAsync("a", 2, created)).Succeeded);
        Assert.That((await counts.UpdateAsync("a", 3, created)).Succeeded, Is.False);
        Assert.That((await counts.PutAsync("a", 4, new() { ReturnPrevious = true })).Previous?.Version, Is.EqualTo(2));
        Assert.That(await counts.GetOrCreateAsync("b", static _ => new(5)), Is.EqualTo(5));
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => counts.ChangeAsync("b", count => count + 1).AsTask()));
        Assert.That((await counts.DeleteAsync("a"), await counts.DeleteAsync("a")), Is.EqualTo((true, false)));
        Assert.That(await OrderBook.NamesAsync(counts.ByKey.StartingWith("").Descending()), Is.EqualTo("b"));
        Assert.That(byCount is null ? "b" : await OrderBook.NamesAsync(byCount.EqualTo(55)), Is.EqualTo("b"));
    }

    [Test]
    public async Task Lease_TakesAnItemsEntriesAlong_AlsoAfterAChange()
    {
        var book = new OrderBook(Store);
        LeaseId lease = (await Store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id;
        await book.Orders.PutAsync("1", Ada, new PutOptions { Lease = lease });
        await book.Orders.ChangeAsync("1", static order => order! with { Tags = "x" });
        await Store.RevokeLeaseAsync(lease);

        IEnumerable<string> left = Store.Enumerate(KeyRange.All).Select(static each => $"{each.Key}");
        Assert.That(left, Has.All.Match("\0(%|~[dmst])[0-9]*$"));
    }

    [Test]
    public async Task UniqueIndex_KnowsItemsThatWereWrittenWithoutIt_AndNamesTwins()
    {
        var book = new OrderBook(Store);
        await OrderBook.Plain(Store).PutAsync("old", Ada);
        UniqueIndexException? refusal =
            await Assert.ThrowsAsync<UniqueIndexException>(async () => await book.Orders.PutAsync("new", Ada));
        Assert.That((refusal!.Existing, Store.Get("orders/new")), Is.EqualTo(((Bytes)"old", (KeyValue?)null)));

        await Store.DeleteAsync("orders/old");
        await book.Orders.PutAsync("new", Ada);
        await book.ByNumber.BuildAsync();
        await OrderBook.Plain(Store).PutAsync("twin", Ada);
        await book.Orders.PutAsync("twin", Ada with { Day = 2 });
        Assert.That(async () => await book.ByNumber.FindAsync(7), Throws.Exception.Message.Contains("and \"twin\""));
    }

    [Test]
    public async Task UniqueKey_ThatAnItemLostWithoutTheIndex_IsNoLongerItsOwn([Values] bool isDeleted)
    {
        var book = new OrderBook(Store);
        await book.Orders.PutAsync("x", Ada);
        await OrderBook.Plain(Store).PutAsync("x", Ada with { Number = 8 });
        await Store.DeleteAsync(isDeleted ? "orders/x" : "none");
        await OrderBook.Plain(Store).PutAsync("y", Ada);

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await book.Orders.PutAsync("x", Ada));
    }

    [Test]
    public async Task UniqueIndex_DroppedJustBeforeAWrite_StillRefusesATwin()
    {
        await new OrderBook(Store).Orders.PutAsync("x", Ada);
        bool isArmed = false;
        StoreCollection<SampleOrder> orders = OrderBook.Plain(HookedStore.Create(Store, method =>
        {
            if (method == nameof(Store.Range) && Interlocked.Exchange(ref isArmed, false))
            {
                Store.Delete(KeyRange.Prefix("keelson/"));
            }
        }));
        StoreIndex<SampleOrder, int?> index = orders.AddIndex("number", order => order.Number, isUnique: true);
        await index.BuildAsync();
        await index.BuildAsync();
        isArmed = true;

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await orders.CreateAsync("y", Ada));
    }

    [Test]
    public async Task Item_WhoseKeysExceedTheStoresLimit_StopsNoQuery_AndIsNamed()
    {
        await using var store = KeyValueStore.OpenInMemory(new StoreOptions { TransactionOperationsMax = 16 });
        await OrderBook.Plain(store).PutAsync("big", Ada with { Tags = string.Join(' ', Enumerable.Range(0, 20)) });
        var book = new OrderBook(store);

        Assert.That(await OrderBook.NamesAsync(book.ByTag.EqualTo("7")), Is.EqualTo("big"));
        Assert.That(async () => await book.ByTag.BuildAsync(), Throws.Exception.Message.Contains("keys of \"big\""));
    }

    [Test]
    public async Task Build_ThatIsCutShort_DoesOnlyWhatIsLeft()
    {
        await ImportAsync(Store, 3000);
        using var stop = new CancellationTokenSource();
        var first = new Reports(stop.Cancel);
        await Assert.CatchAsync<OperationCanceledException>(
            async () => await new OrderBook(Store).ByNumber.BuildAsync(first, stop.Token));
        var second = new Reports(static () => { });
        var book = new OrderBook(Store);
        await book.ByNumber.BuildAsync(second);

        Assert.That(first.Last, Is.InRange(1, 1000));
        Assert.That(second.Last, Is.InRange(2000, 3000 - first.Last));
        Assert.That(await book.ByNumber.CountAsync(), Is.EqualTo(3000));
    }

    [Test]
    public async Task Query_WhileWritesWithoutTheIndexOutrunEachRepair_Ends()
    {
        await ImportAsync(Store, 300);
        int rounds = 0;
        StoreIndex<SampleOrder, int?> index = OrderBook.Plain(Store).AddIndex("number", order =>
        {
            if (order.Number == 0)
            {
                // Each look at the items is followed by new values for all of them.
                rounds++;
                ImportAsync(Store, 300).Wait();
            }

            return order.Number;
        });

        Assert.That(await WithTimeoutAsync(index.CountAsync().AsTask()), Is.EqualTo(300));
        Assert.That(rounds, Is.InRange(2, 4));
    }

    [Test]
    public async Task Changes_WhoseHistoryIsCompacted_AreFound([Values] bool isWrapped)
    {
        IKeelsonStore store = isWrapped ? HookedStore.Create(Store, static _ => { }) : Store;
        await ImportAsync(store, 5);
        await new OrderBook(store).ByNumber.BuildAsync();
        await Store.DeleteAsync("orders/1");
        await OrderBook.Plain(Store).PutAsync("2", Ada);
        await Store.CompactAsync((await Store.PutAsync("other", "")).Revision, physical: true);

        Assert.That(await OrderBook.NamesAsync(new OrderBook(store).ByNumber), Is.EqualTo("0 3 4 2"));
    }

    [Test]
    public async Task Queries_ThroughAWrapper_ReadNoMoreKeysThanTheirResults()
    {
        await ImportAsync(Store, 5000);
        int reads = 0;
        var book = new OrderBook(HookedStore.Create(Store, method => reads += method == nameof(Store.Range) ? 1 : 0));
        await book.ByNumber.BuildAsync();
        await book.ByNumber.FindAsync(1);
        await OrderBook.Plain(Store).PutAsync("new", Ada with { Number = -1 });
        await Store.PutAsync("other", "");
        reads = 0;

        Assert.That((await book.ByNumber.FindAsync(-1))?.Key, Is.EqualTo((Bytes)"new"));
        Assert.That(reads, Is.EqualTo(6), "the state, the changed item, its receipt, the entries, the item");
    }

    [Test]
    public async Task Keys_CopiedIntoAnotherStore_AreIndexedAnew([Range(0, 3)] int earlierCopies)
    {
        StoreCollection<int> numbers = Store.GetCollection<int>("a/");
        StoreIndex<int, int> index = numbers.AddIndex("value", static value => value);
        await numbers.PutAsync("1", 1);
        await index.BuildAsync();
        await Store.PutAsync("a/1", "2");
        await using var copy = KeyValueStore.OpenInMemory();
        for (int run = 0; run <= earlierCopies; run++)
        {
            await copy.ImportAsync(Store.Enumerate(KeyRange.All).Select(kv => KeyValuePair.Create(kv.Key, kv.Value)));
        }

        Assert.That(await copy.GetCollection<int>("a/").AddIndex("value", value => value).FindAsync(2), Is.Not.Null);
    }

    [Test]
    public async Task Values_ThatCannotBeRead_AreListed_AndLocksAreNot()
    {
        var book = new OrderBook(Store);
        await book.Orders.PutAsync("1", Ada);
        await Store.PutAsync("orders/1", "{");
        await using StoreLock held = await Store.AcquireLockAsync("orders/2");

        Assert.That(await book.ByCustomer.CountAsync(), Is.Zero);
        Assert.That(await book.ByCustomer.ListUnreadableAsync().ToArrayAsync(), Is.EqualTo(new Bytes[] { "1" }));
        await book.Orders.PutAsync("1", Ada);
        Assert.That(await book.ByCustomer.ListUnreadableAsync().ToArrayAsync(), Is.Empty);
    }

    [Test]
    public async Task Item_ThatOnlyAnEarlierVersionCannotRead_IsFoundByTheLaterOne([Values] bool runsAlready)
    {
        StoreIndex<int, int> earlier =
            HookedStore.Elsewhere(Store).GetCollection<int>("a/").AddIndex("sign", Math.Sign);
        StoreIndex<long, int> later = Store.GetCollection<long>("a/").AddIndex("sign", Math.Sign);
        if (runsAlready)
        {
            await later.BuildAsync();
        }

        await Store.PutAsync("a/large", $"{long.MaxValue}");
        await Task.WhenAll(Enumerable.Range(0, runsAlready ? 0 : 1100).Select(_ => Store.PutAsync("b", "").AsTask()));

        Assert.That(async () => await earlier.CountAsync(), Throws.Exception.Message.Contains("would lack \"large\""));
        Assert.That((await later.CountAsync(), await earlier.CountAsync()), Is.EqualTo((1, 1)));
        Assert.That(await later.ListUnreadableAsync().ToArrayAsync(), Is.Empty);
    }

    [Test]
    public async Task Items_ThatMakeTheSelectorThrow_FailItsIndex_UntilEachIsPutAgain()
    {
        await OrderBook.Plain(Store).LoadAsync([new(null!, 1), new(null!, 2)], static order => $"{order.Day}");
        StoreCollection<SampleOrder> orders = Store.GetCollection<SampleOrder>("orders/");
        var index = orders.AddIndex("upper", order => order.Customer.ToUpperInvariant(), isUnique: true);
        Func<Task>[] calls =
        [
            () => index.BuildAsync().AsTask(), () => index.FindAsync("ADA").AsTask(),
            () => orders.PutAsync("3", Ada).AsTask(),
        ];
        foreach (Func<Task> call in calls)
        {
            Assert.That(call, Throws.InvalidOperationException.With.Message.Contains("would lack \"1\""));
        }

        Assert.That(await index.ListUnreadableAsync().CountAsync(), Is.EqualTo(2));
        await orders.PutAsync("1", Ada);
        await orders.PutAsync("2", Ada with { Customer = "bob" });
        Assert.That(await OrderBook.NamesAsync(index), Is.EqualTo("1 2"));
    }

    [Test]
    public async Task Check_ThatCompactionOvertakesAgainAndAgain_SaysSo()
    {
        await ImportAsync(Store, 100);
        StoreIndex<SampleOrder, int?> index = OrderBook.Plain(Store).AddIndex("none", int? (_) =>
        {
            Store.CompactAsync(Store.Put("other", "").Revision).AsTask().Wait();
            return null;
        });

        Assert.That(async () => await index.CountAsync(), Throws.Exception.Message.Contains("compacted faster"));
    }

    [Test]
    public Task Calls_ThatAThreadWithItsOwnContextBlocksOn_Complete() => WithTimeoutAsync(Task.Factory.StartNew(
        () =>
        {
            SynchronizationContext.SetSynchronizationContext(new BusyContext());
            Func<OrderBook, Task>[] calls =
            [
                book => book.Orders.PutAsync("1", Ada).AsTask(),
                book => book.Orders.CreateAsync("2", Ada with { Number = 8 }).AsTask(),
                book => book.Orders.ChangeAsync("2", order => order! with { Day = 2 }).AsTask(),
                book => book.Orders.DeleteAsync("2").AsTask(),
                book => book.ByNumber.FindAsync(7).AsTask(),
                book => book.ByTag.CountAsync().AsTask(),
                book => book.ByTag.GetPageAsync(1).AsTask(),
                book => book.ByTag.OpenViewAsync().AsTask(),
            ];
            foreach (Func<OrderBook, Task> call in calls)
            {
                Store.Delete(KeyRange.Prefix("keelson/"));
                call(new OrderBook(Store)).Wait();
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default));

    [Test]
    public async Task Mistakes_AreRefusedAtOnce()
    {
        var book = new OrderBook(Store);
        await book.Orders.PutAsync("1", Ada);
        await book.Orders.PutAsync("2", Ada with { Number = 8 });
        string? token = (await book.ByNumber.GetPageAsync(1)).ContinuationToken;

        Assert.Throws<NotSupportedException>(() => book.Orders.AddIndex("tags", order => order.ListTags()));
        Assert.Throws<ArgumentException>(() => book.Orders.AddIndex("number", order => order.Day));
        Assert.Throws<ArgumentException>(() => book.Orders.AddIndex("a/b", order => order.Day));
        Assert.Throws<InvalidOperationException>(
            () => Store.GetCollection<int>("keelson/").AddIndex("all", value => value));
        Assert.Throws<ArgumentNullException>(() => book.ByNumber.EqualTo(null));
        Assert.Throws<ArgumentException>(() => book.ByNumber.StartingWith(1));
        await Assert.ThrowsAsync<StoreException>(async () => await book.ByNumber.From(8).GetPageAsync(1, token));
        await Assert.ThrowsAsync<StoreException>(async () => await book.ByNumber.Descending().GetPageAsync(1, token));
    }

    internal static Task<long> ImportAsync(IKeelsonStore store, int count)
    {
        StoreCollection<SampleOrder> orders = OrderBook.Plain(store);
        return store.ImportAsync(Enumerable.Range(0, count).Select(
            number => KeyValuePair.Create(orders.KeyOf($"{number}"), orders.ValueOf(Ada with { Number = number }))));
    }

    /// <summary>That of a user interface whose thread is blocked: what is posted never runs.</summary>
    private sealed class BusyContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }

    /// <summary>Unlike <see cref="Progress{T}"/>, it acts before the work goes on.</summary>
    private sealed class Reports(Action act) : IProgress<long>
    {
        public long Last { get; private set; }

        public void Report(long value)
        {
            Last = value;
            act();
        }
    }
}
