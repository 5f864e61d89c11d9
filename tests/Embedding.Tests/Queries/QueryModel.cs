using Keelson.Base.Identity;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>
/// Writes orders in every way that there is, from several programs at once, and compares random queries with LINQ over
/// a dictionary of the collection at the query's revision.
/// </summary>
/// <param name="names">How many different items there are.</param>
internal sealed class QueryModel(int seed, int names)
{
    private const string Garbage = "no JSON";

    private static readonly Comparer<(string, int)> CustomerOrder = Comparer<(string, int)>.Create(
        static (x, y) => string.CompareOrdinal(x.Item1, y.Item1) is not 0 and var order ? order : x.Item2 - y.Item2);

    private static readonly string[] Customers = ["", "a", "a\0", "ab", "b", "é"];
    private static readonly string[] Tags = ["x", "xy", "y", "z"];

    /// <summary>The queries that were compared, and the items in them, to show that the test has tested.</summary>
    public (int Queries, int Items) Compared { get; private set; }

    /// <summary>Two programs write while a third queries and watches.</summary>
    public async Task RunAsync(IKeelsonStore one, IKeelsonStore other, int writes, int round)
    {
        Random RandomOf(int part) => new((seed * 1000) + (round * 10) + part);
        (OrderBook reader, OrderBook pager) = (new(one), new(one == other ? HookedStore.Elsewhere(other) : other));
        await BuildUniqueAsync(reader);
        Task writing = Task.WhenAll(
            Task.Run(() => WriteAsync(one, writes, RandomOf(1))),
            Task.Run(() => WriteAsync(other, writes, RandomOf(2))));
        await using LiveView<SampleOrder> view = await reader.ByCustomer.From(("a", 0)).Descending().OpenViewAsync();
        Random random = RandomOf(3);
        for (int late = 0; late < 6; late += writing.IsCompleted ? 1 : 0)
        {
            await CompareAnyAsync(one, reader, pager, random, isQuiet: writing.IsCompleted);
        }

        await writing;
        Dictionary<string, SampleOrder> orders = await ReadAllAsync(one, revision: null);
        IEnumerable<string> shown = Answer(
            orders, CustomerKeys, CustomerOrder, static key => CustomerOrder.Compare(key, ("a", 0)) >= 0);
        await OrderBook.UntilAsync(view, [.. shown.Reverse().Select(name => $"{name}={orders[name]}")]);
    }

    public async Task WriteAsync(IKeelsonStore store, int writes, Random random)
    {
        StoreCollection<SampleOrder> indexed = new OrderBook(store).Orders;
        StoreCollection<SampleOrder> partly = OrderBook.Plain(store);
        partly.AddMultiIndex("tag", static order => order.ListTags());
        StoreCollection<SampleOrder>[] programs = [indexed, indexed, indexed, partly, OrderBook.Plain(store)];
        var leased = new PutOptions { Lease = (await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id };
        for (int write = 0; write < writes; write++)
        {
            try
            {
                await WriteOneAsync(store, random.GetItems(programs, 1)[0], leased, random);
            }
            catch (UniqueIndexException)
            {
                // Few numbers are drawn, so that they collide.
            }
        }

        await store.RevokeLeaseAsync(leased.Lease);
    }

    /// <summary>Writers without the index repeat numbers. That fails a build, but not the queries after one.</summary>
    private static async Task BuildUniqueAsync(OrderBook book)
    {
        try
        {
            await book.ByNumber.CountAsync();
        }
        catch (UniqueIndexException refusal)
        {
            IEnumerable<Bytes> twins = refusal.Duplicates.SelectMany(static names => names.Skip(1));
            await Task.WhenAll(twins.Select(name => book.Orders.DeleteAsync(name).AsTask()));
            await BuildUniqueAsync(book);
        }
    }

    private static (string, int)[] CustomerKeys(SampleOrder order) => [(order.Customer, order.Day)];

    private static int?[] NumberKeys(SampleOrder order) => order.Number is null ? [] : [order.Number];

    private static IEnumerable<string> Answer<TKey>(
        Dictionary<string, SampleOrder> orders,
        Func<SampleOrder, IEnumerable<TKey>> keysOf,
        IComparer<TKey> order,
        Func<TKey, bool> holds) =>
        orders.SelectMany(pair => keysOf(pair.Value).Distinct().Where(holds), (pair, key) => (key, Name: pair.Key))
            .OrderBy(static each => each.key, order).ThenBy(static each => each.Name, StringComparer.Ordinal)
            .Select(static each => each.Name);

    private static async Task<Dictionary<string, SampleOrder>> ReadAllAsync(IKeelsonStore store, Revision? revision)
    {
        StoreCollection<SampleOrder> orders = OrderBook.Plain(store);
        RangeResult all = await store.RangeAsync(new RangeQuery { Keys = orders.Keys, Revision = revision });
        return all.KeyValues.Where(static each => each.Value != Garbage)
            .ToDictionary(each => $"{orders.NameOf(each)}", orders.Read);
    }

    private static SampleOrder DrawOrder(Random random) => new(
        random.GetItems(Customers, 1)[0],
        random.Next(-3, 4),
        random.Next(3) == 0 ? null : random.Next(-40, 40),
        string.Join(' ', random.GetItems(Tags, random.Next(4))));

    private async Task WriteOneAsync(
        IKeelsonStore store, StoreCollection<SampleOrder> orders, PutOptions leased, Random random)
    {
        (string name, SampleOrder order) = ($"{random.Next(names)}", DrawOrder(random));
        switch (random.Next(40))
        {
            case 0:
                await store.DeleteAsync(KeyRange.Prefix(orders.KeyOf(name)));
                break;
            case 1:
                await store.PutAsync(orders.KeyOf($"{name}?"), Garbage);
                break;
            case < 8:
                await orders.DeleteAsync(name);
                break;
            case < 13:
                await orders.PutAsync(name, order, leased);
                break;
            case < 17:
                await orders.CreateAsync(name, order);
                break;
            case < 21:
                await orders.UpdateAsync(name, order, (await orders.FindAsync(name))?.ModRevision ?? default);
                break;
            case < 27:
                await orders.ChangeAsync(name, old => (old ?? order) with { Day = order.Day });
                break;
            default:
                await orders.PutAsync(name, order);
                break;
        }
    }

    /// <param name="pager">Reads the later pages, as another instance behind a load balancer would.</param>
    private Task CompareAnyAsync(IKeelsonStore store, OrderBook reader, OrderBook pager, Random random, bool isQuiet)
    {
        (SampleOrder a, SampleOrder b) = (DrawOrder(random), DrawOrder(random));
        ((string, int) low, (string, int) high) = ((a.Customer, a.Day), (b.Customer, b.Day));
        string tag = random.GetItems(Tags, 1)[0];
        var trial = new Trial(store, reader, pager, random.Next(1, 30), random.Next(2) == 0, isQuiet);
        Task ByCustomer(
            Func<OrderBook, CollectionQuery<SampleOrder, (string, int)>> query, Func<(string, int), bool> holds) =>
            CompareAsync(trial, query, orders => Answer(orders, CustomerKeys, CustomerOrder, holds));

        Task ByNumber(Func<OrderBook, CollectionQuery<SampleOrder, int?>> query, Func<int?, bool> holds) =>
            CompareAsync(trial, query, orders => Answer(orders, NumberKeys, Comparer<int?>.Default, holds));

        Task ByTag(Func<OrderBook, CollectionQuery<SampleOrder, string>> query, Func<string, bool> holds) =>
            CompareAsync(trial, query, all => Answer(all, each => each.ListTags(), StringComparer.Ordinal, holds));

        return random.Next(9) switch
        {
            0 => ByCustomer(book => book.ByCustomer, _ => true),
            1 => ByCustomer(book => book.ByCustomer.EqualTo(low), key => key == low),
            2 => ByCustomer(book => book.ByCustomer.WithFirst(a.Customer), key => key.Item1 == a.Customer),
            3 => ByCustomer(
                book => book.ByCustomer.From(low).Before(high),
                key => CustomerOrder.Compare(key, low) >= 0 && CustomerOrder.Compare(key, high) < 0),
            4 => ByCustomer(
                book => book.ByCustomer.After(low).Through(high),
                key => CustomerOrder.Compare(key, low) > 0 && CustomerOrder.Compare(key, high) <= 0),
            5 => ByNumber(book => book.ByNumber.From(a.Day * 9), key => key >= a.Day * 9),
            6 => ByNumber(book => book.ByNumber.Through(a.Day * 9), key => key <= a.Day * 9),
            7 => ByTag(book => book.ByTag.EqualTo(tag), key => key == tag),
            _ => ByTag(book => book.ByTag.StartingWith(tag), key => key.StartsWith(tag, StringComparison.Ordinal)),
        };
    }

    private async Task CompareAsync<TKey>(
        Trial trial,
        Func<OrderBook, CollectionQuery<SampleOrder, TKey>> ask,
        Func<Dictionary<string, SampleOrder>, IEnumerable<string>> answer)
    {
        CollectionQuery<SampleOrder, TKey> QueryOf(OrderBook book) =>
            trial.IsDescending ? ask(book).Descending() : ask(book);

        Revision before = (await trial.Store.RangeAsync(KeyRange.Single("any"))).Revision;
        CollectionPage<SampleOrder> page = await QueryOf(trial.Reader).GetPageAsync(trial.PageSize);
        Assert.That(page.Revision, Is.GreaterThanOrEqualTo(before), "the first page is stale");
        Dictionary<string, SampleOrder> orders = await ReadAllAsync(trial.Store, page.Revision);
        List<CollectionItem<SampleOrder>> found = [.. page.Items];
        while (page.ContinuationToken is { } token)
        {
            Assert.That(page.Items, Has.Count.EqualTo(trial.PageSize));
            page = await QueryOf(trial.Pager).GetPageAsync(trial.PageSize, token);
            Assert.That(page.Items, Is.Not.Empty);
            found.AddRange(page.Items);
        }

        string[] expected = [.. trial.IsDescending ? answer(orders).Reverse() : answer(orders)];
        Assert.That(
            found.Select(static item => $"{item.Key}={item.Value}"),
            Is.EqualTo(expected.Select(name => $"{name}={orders[name]}")),
            $"seed {seed}, revision {page.Revision}");
        if (trial.IsQuiet)
        {
            Assert.That(await QueryOf(trial.Pager).CountAsync(), Is.EqualTo(expected.Length));
        }

        Compared = (Compared.Queries + 1, Compared.Items + expected.Length);
    }

    /// <param name="IsQuiet">Whether nothing is written, so that a count can be compared too.</param>
    private sealed record Trial(
        IKeelsonStore Store, OrderBook Reader, OrderBook Pager, int PageSize, bool IsDescending, bool IsQuiet);
}
