using Keelson.Base.Identity;
using Keelson.Embedding.Tests.Queries;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Contract;

// Typed transactions, and the other writes of collections.
public sealed partial class ContractTests
{
    private static readonly SampleOrder Ada = new("ada", 1, Number: 7);

    [Test]
    public async Task Transaction_ChangesTwoCollectionsAndTheirIndexes_OrNothing()
    {
        (var book, StoreCollection<string> outbox) = (new OrderBook(_one), _one.GetCollection<string>("outbox/"));
        ValueTask PlaceAsync(string name, int number) => _one.TransactAsync(async tx =>
        {
            tx.Put(outbox, $"{name}-{number}", "welcome");
            tx.Create(book.Orders, name, Ada with { Number = number });
        });

        await PlaceAsync("a", 1);
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await PlaceAsync("b", 1));
        await Assert.ThrowsAsync<ItemExistsException>(async () => await PlaceAsync("a", 2));

        Assert.That(await OrderBook.NamesAsync(outbox.ByKey), Is.EqualTo("a-1"));
        Revision placed = (await outbox.FindAsync("a-1"))!.ModRevision;
        Assert.That((await new OrderBook(_other).ByNumber.FindAsync(1))?.ModRevision, Is.EqualTo(placed));
    }

    [Test]
    public async Task Transaction_WhoseHelperIsNotAwaited_DoesNotCompileOrIsRefused()
    {
        StoreCollection<int> accounts = _one.GetCollection<int>("accounts/");
        async ValueTask PayAsync(CollectionTransaction tx)
        {
            tx.Put(accounts, "ada", -4);
            await Task.Yield();
            throw new InvalidOperationException("overdrawn");
        }

        await Assert.ThrowsAsync<ArgumentException>(
            async () => await _one.TransactAsync(tx => Task.FromResult(PayAsync(tx).AsTask())));
        Assert.That(await accounts.FindAsync("ada"), Is.Null);
        Assert.That(
            typeof(KeelsonStoreExtensions).GetMethods().SelectMany(static method => method.GetParameters()),
            Has.None.Property("ParameterType").EqualTo(typeof(Action<CollectionTransaction>)));
    }

    [Test]
    public async Task Transaction_MaySwapUniqueKeys_ButNotRepeatOne()
    {
        var book = new OrderBook(_one);
        ValueTask SetAsync(int a, int b) => _one.TransactAsync(async tx =>
        {
            tx.Put(book.Orders, "a", Ada with { Number = a });
            tx.Put(book.Orders, "b", Ada with { Number = b });
        });

        await SetAsync(1, 2);
        await SetAsync(2, 1);
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await SetAsync(3, 3));
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await SetAsync(2, 2));
        Assert.That(await OrderBook.NamesAsync(book.ByNumber), Is.EqualTo("b a"));
    }

    [Test]
    public async Task Transaction_ReadsOneRevision_AndItsOwnWrites()
    {
        (OrderBook book, OrderBook other) = (new(_one), new(_other));
        await book.Orders.LoadAsync(
            [.. Enumerable.Range(1, 3).Select(day => new SampleOrder("ada", day))], each => $"{each.Day}");
        await book.ByCustomer.BuildAsync();
        List<string> seen = [];
        async Task NoteAsync(CollectionTransaction tx) => seen.Add(
            string.Concat((await tx.ListAsync(book.ByCustomer.WithFirst("ada").Descending())).Select(each => each.Key))
            + $" {await tx.CountAsync(book.Orders.ByKey)} {(await tx.GetAsync(book.Orders, "2"))?.Day}");

        await Assert.ThrowsAsync<TransactionConflictException>(async () => await _one.TransactAsync(
            async tx =>
            {
                await tx.GetAsync(book.Orders, "1");
                await OtherCaller.RunAsync(() => other.Orders.PutAsync("2", Ada with { Day = 9 }).AsTask());
                await OtherCaller.RunAsync(() => OrderBook.Plain(_other).DeleteAsync("3").AsTask());
                await NoteAsync(tx);
                tx.Delete(book.Orders, "1");
                tx.Put(book.Orders, "2", Ada with { Day = 5 });
                tx.Create(book.Orders, "4", new SampleOrder("ada", 4));
                await NoteAsync(tx);
            },
            attempts: 1));

        Assert.That(seen, Is.EqualTo(["321 3 2", "243 3 5"]));
        Assert.That(await OrderBook.NamesAsync(book.ByCustomer), Is.EqualTo("1 2"));
    }

    [Test]
    public async Task Transaction_RunsAgain_IfAndOnlyIfARangeThatItReadHasChanged(
        [Values("index", "count", "keys")] string read)
    {
        (OrderBook book, OrderBook other) = (new(_one), new(_other));
        StoreCollection<long> totals = _one.GetCollection<long>("totals/");
        await book.Orders.PutAsync("a1", new SampleOrder("ada", 1));
        await other.ByCustomer.BuildAsync();
        (Func<Task> Write, int Runs)[] cases =
        [
            (() => other.Orders.PutAsync("b1", new SampleOrder("bob", 1)).AsTask(), 1),
            (() => other.Orders.PutAsync("a2", new SampleOrder("ada", 2)).AsTask(), 2),
            (() => OrderBook.Plain(_other).PutAsync("a3", new SampleOrder("ada", 3)).AsTask(), 2),
            (() => other.Orders.PutAsync("a2", new SampleOrder("ada", 2, 5)).AsTask(), 2),
            (() => _other.DeleteAsync("orders/a1").AsTask(), 2),
        ];
        foreach ((Func<Task> write, int expected) in cases)
        {
            int runs = 0;
            await _one.TransactAsync(async tx =>
            {
                tx.Put(totals, "ada", read switch
                {
                    "index" => (await tx.ListAsync(book.ByCustomer.WithFirst("ada"))).Count,
                    "count" => await tx.CountAsync(book.ByCustomer.WithFirst("ada")),
                    _ => (await tx.ListAsync(book.Orders.ByKey.StartingWith("a"))).Count,
                });
                if (++runs == 1)
                {
                    await OtherCaller.RunAsync(write);
                }
            });

            Assert.That(runs, Is.EqualTo(expected));
            Assert.That(await totals.GetAsync("ada"), Is.EqualTo(await book.ByCustomer.WithFirst("ada").CountAsync()));
        }
    }

    [Test]
    public async Task Transactions_OfTwoPrograms_KeepALimitOnARange()
    {
        async Task<bool> BookAsync(int guest)
        {
            IKeelsonStore store = guest % 2 == 0 ? _one : _other;
            var book = new OrderBook(store);
            return await store.TransactAsync(async tx =>
            {
                bool hasRoom = await tx.CountAsync(book.ByCustomer.WithFirst("hall")) < 5;
                if (hasRoom)
                {
                    tx.Create(book.Orders, $"{guest}", new SampleOrder("hall", guest));
                }

                return hasRoom;
            });
        }

        bool[] results = await Task.WhenAll(Enumerable.Range(0, 16).Select(BookAsync));
        Assert.That(results.Count(static isBooked => isBooked), Is.EqualTo(5));
    }

    [Test]
    public async Task Transactions_OnOneBusyKey_AllSucceedWithinTheirAttempts()
    {
        StoreCollection<int> counts = _one.GetCollection<int>("counts/");
        await Task.WhenAll(Enumerable.Range(0, 60).Select(at => at % 2 == 0
            ? counts.ChangeAsync("n", static count => count + 1).AsTask()
            : _one.TransactAsync(
                async tx => tx.Put(counts, "n", await tx.GetAsync(counts, "n") + 1), attempts: 20).AsTask()));

        Assert.That(await counts.GetAsync("n"), Is.EqualTo(60));
    }

    /// <param name="milliseconds">What the callback needs besides its reads.</param>
    [Test]
    public async Task LargeTransaction_BesideWritersOfItsProgram_GetsThrough([Values(0, 1100)] int milliseconds)
    {
        StoreCollection<int> counts = _one.GetCollection<int>("counts/");
        await counts.LoadAsync(Enumerable.Range(0, 400), static number => $"{number}");
        using var done = new CancellationTokenSource();
        async Task WriteAsync(int first)
        {
            for (int at = first; !done.IsCancellationRequested; at += 7)
            {
                // These are the last keys that the transaction uses.
                await counts.ChangeAsync($"{200 + (at % 200)}", static count => count + 1);
            }
        }

        async Task RaiseAllAsync(CollectionTransaction tx)
        {
            for (int at = 0; at < 400; at++)
            {
                tx.Put(counts, $"{at}", await tx.GetAsync(counts, $"{at}") + 1);
            }

            await Task.Delay(milliseconds);
        }

        Task writing = Task.WhenAll(Enumerable.Range(0, 4).Select(writer => Task.Run(() => WriteAsync(writer * 50))));
        try
        {
            await Assert.DoesNotThrowAsync(async () => await _one.TransactAsync(RaiseAllAsync, attempts: 4));
        }
        finally
        {
            await done.CancelAsync();
            await writing;
        }
    }

    [Test]
    public async Task Transaction_WritesAThousandItems_AndIsRefusedWholePastTheLimit()
    {
        var book = new OrderBook(_one);
        ValueTask PutAllAsync(int day, int count) => _one.TransactAsync(async tx =>
        {
            foreach (int number in Enumerable.Range(0, count))
            {
                tx.Put(book.Orders, $"{number}", new SampleOrder("ada", day, number));
            }
        });

        await PutAllAsync(0, 1000);
        await PutAllAsync(1, 1000);
        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await PutAllAsync(2, 1500));

        Assert.That(refusal!.Error, Is.EqualTo(StoreError.TooManyOperations));
        Assert.That(refusal.Message, Does.Contain("TransactionOperationsMax").And.Contain("--max-txn-ops"));
        Assert.That(await book.ByCustomer.EqualTo(("ada", 1)).CountAsync(), Is.EqualTo(1000));
    }

    [Test]
    public async Task Transaction_OfManyItems_ConflictsOnlyOverThose_AndThenWritesNone(
        [Values("0500", "0502", "0501")] string written)
    {
        (var counts, var others) = (_one.GetCollection<int>("counts/"), _other.GetCollection<int>("counts/"));
        await counts.LoadAsync(Enumerable.Range(0, 150).Select(static at => at * 4), static at => $"{at:0000}");
        async Task RaiseAsync(CollectionTransaction tx)
        {
            for (int at = 0; at < 600; at += 2)
            {
                tx.Put(counts, $"{at:0000}", await tx.GetAsync(counts, $"{at:0000}") - 1000);
            }

            await OtherCaller.RunAsync(() => others.PutAsync(written, 7).AsTask());
        }

        Task<Exception?> raising = _one.TransactAsync(RaiseAsync, attempts: 1).AsTask()
            .ContinueWith(static ended => ended.Exception?.InnerException, TaskScheduler.Default);

        bool isBetween = written == "0501";
        Assert.That(await raising, isBetween ? Is.Null : Is.TypeOf<TransactionConflictException>());
        Assert.That(await counts.ByKey.Where(static count => count < 0).CountAsync(), Is.EqualTo(isBetween ? 300 : 0));
    }

    [Test]
    public async Task Transaction_WhoseCallbackWritesPastIt_FailsWithoutBeingRepeated([Values] bool onlyReads)
    {
        StoreCollection<int> counts = _one.GetCollection<int>("counts/");
        (Func<Task> Write, int Left)[] cases =
        [
            (async () => await counts.PutAsync("n", 1), 1),
            (async () => await counts.ChangeAsync("n", static count => count - 1), 99),
            (async () => await counts.DeleteAsync("n"), 0),
            (() => counts.LoadAsync([1], static _ => "n"), 1),
            (async () => await _one.TransactAsync(DebitAsync), 99),
            (async () => await _one.TransactAsync(async _ => await counts.ChangeAsync("n", static n => n - 5)), 95),
            (async () => await _one.DeleteAsync(counts.Keys), 0),
            (async () => await _one.PutAsync(counts.KeyOf("n"), "7"), 7),
            (async () => await counts.PutAsync("other", 1), 100),
        ];
        foreach ((Func<Task> write, int left) in cases)
        {
            await counts.PutAsync("n", 100);
            await Assert.ThrowsAsync<InvalidOperationException>(async () => await _one.TransactAsync(async tx =>
            {
                await tx.GetAsync(counts, "n");
                if (!onlyReads)
                {
                    await DebitAsync(tx);
                }

                await write();
            }));
            Assert.That(await counts.GetAsync("n"), Is.EqualTo(left));
        }

        async Task DebitAsync(CollectionTransaction tx) => tx.Put(counts, "n", await tx.GetAsync(counts, "n") - 1);
    }

    [Test]
    public async Task Transaction_WhoseCallbackLogsToAnotherCollection_IsRepeated_AndLosesNoLine()
    {
        (var counts, var lines) = (_one.GetCollection<int>("counts/"), _one.GetCollection<int>("lines/"));
        int runs = 0;
        await _one.TransactAsync(async tx =>
        {
            tx.Put(counts, "n", await tx.GetAsync(counts, "n") + 1);
            await lines.PutAsync($"{++runs}", 0);
            await _one.TransactAsync(async inner => inner.Put(lines, $"{runs}", await inner.GetAsync(counts, "n")));
            if (runs == 1)
            {
                await OtherCaller.RunAsync(() => counts.PutAsync("n", 10).AsTask());
            }
        });

        Assert.That((await counts.GetAsync("n"), await lines.ByKey.CountAsync()), Is.EqualTo((11, 2L)));
    }

    [Test]
    public async Task Transaction_WhoseCallbackThrowsOrHasEnded_WritesNothing()
    {
        StoreCollection<int> counts = _one.GetCollection<int>("counts/");
        CollectionTransaction? leaked = null;
        await Assert.ThrowsAsync<FormatException>(async () => await _one.TransactAsync(async tx =>
        {
            (leaked = tx).Put(counts, "n", 1);
            throw new FormatException($"{await tx.GetAsync(counts, "n")}");
        }));

        Assert.That(() => leaked!.Put(counts, "n", 2), Throws.InvalidOperationException);
        Assert.That(await counts.ByKey.CountAsync(), Is.Zero);
    }

    [Test]
    public async Task Item_IsDeletedOnACondition_OrByAChangeToNull()
    {
        StoreCollection<SampleOrder?> orders = _one.GetCollection<SampleOrder?>("orders/");
        Revision first = (await orders.PutAsync("1", Ada)).Revision;
        Revision second = (await orders.PutAsync("1", Ada)).Revision;
        Assert.That(
            (await orders.DeleteAsync("1", first), await orders.DeleteAsync("1", second)), Is.EqualTo((false, true)));

        await orders.PutAsync("2", Ada);
        await orders.ChangeAsync("2", static _ => null);
        await orders.ChangeAsync("3", static _ => null);
        Assert.That(await orders.ByKey.CountAsync(), Is.Zero);
    }

    [Test]
    public async Task Load_KeepsTheIndexes_AndTheLastOfEachKey()
    {
        var book = new OrderBook(_one);
        IEnumerable<SampleOrder> orders = Enumerable.Range(0, 400).Select(at => new SampleOrder("ada", at, at % 300));

        Assert.That(await book.Orders.LoadAsync(orders, static order => $"{order.Number}"), Is.EqualTo(400));
        Assert.That(await book.ByCustomer.From(("ada", 100)).CountAsync(), Is.EqualTo(300));
        await Assert.ThrowsAsync<UniqueIndexException>(() => book.Orders.LoadAsync([Ada], static _ => "twin"));
    }
}
