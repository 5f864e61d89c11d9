using Keelson.Store;

namespace Keelson.StoreServer.Tests.Upgrades;

/// <summary>
/// Goal: whoever upgrades a program with collections finds all items, and right answers from every index. The library
/// of 0.6.0 wrote the data, with indexes in format 1 and in the time zone of Tokyo.
/// </summary>
/// <remarks>
/// With the four indexes of these tests, it put the orders 00 to 21, deleted 03, gave 04 another customer, and queried
/// each index. Then it put 22 and deleted 05 without the indexes, which are out of date for those two.
/// </remarks>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class IndexFormatTests : IDisposable
{
    /// <summary>The last two have another order in UTF-8, by which format 1 sorts.</summary>
    private static readonly string[] Customers = ["ada", "émile", "\uFF21", "\U0001F600"];

    private static readonly string[] Tags = ["gift", "rush", "sea"];

    private static readonly (string Name, Order Value)[] Written =
        [.. Enumerable.Range(0, 23).Except([3, 5]).Select(static at => ($"{at:00}", OrderOf(at)))];

    private readonly string _parent = Directory.CreateTempSubdirectory("keelson-upgrade-").FullName;

    private string Data => field ??= StoredData.Unpack("index-format", "orders", _parent);

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Test]
    public async Task Collection_Twice_HasAllItems_AndAnswersEachQuery()
    {
        for (int start = 0; start < 2; start++)
        {
            await using KeyValueStore store = KeyValueStore.Open(Data);
            StoreCollection<Order> orders = store.GetCollection<Order>("orders/");
            var byNumber = orders.AddIndex("number", order => order.Number, isUnique: true);
            var byCustomer = orders.AddIndex("customer", order => (order.Customer, order.Number));
            var byTag = orders.AddMultiIndex("tag", order => order.Tags);
            var byPlaced = orders.AddIndex("placed", order => order.Placed);

            await AssertAsync(orders.ByKey, Written);
            await AssertAsync(byNumber.From(104), Written.Where(static each => each.Value.Number >= 104));
            await AssertAsync(byCustomer, Written.OrderBy(static each => each.Value.Customer, StringComparer.Ordinal));
            await AssertAsync(byTag.EqualTo("rush"), Written.Where(static each => each.Value.Tags.Contains("rush")));
            await AssertAsync(byPlaced, Written.OrderBy(static each => each.Value.Placed));
            await Assert.ThrowsAsync<UniqueIndexException>(async () => await orders.PutAsync("23", OrderOf(22)));

            // No program of 0.6.0 can have this directory open, so its indexes are replaced.
            Assert.That(
                (await orders.ListIndexesAsync()).Select(static index => index.IsDeclared),
                Is.EqualTo(Enumerable.Repeat(true, 4)));
        }
    }

    [Test]
    public async Task Indexes_ThatAreNoLongerDeclared_AreListed_AndDroppedWithAllTheirKeys()
    {
        await using KeyValueStore store = KeyValueStore.Open(Data);
        StoreCollection<Order> orders = store.GetCollection<Order>("orders/");
        IReadOnlyList<StoredIndex> listed = await orders.ListIndexesAsync();
        Assert.That(
            string.Join("; ", listed),
            Is.EqualTo("customer: format 1; number: format 1; placed: format 1; tag: format 1"));

        Assert.That(await orders.DropIndexAsync("customer"));
        foreach (StoredIndex index in listed)
        {
            Assert.That(await orders.DropIndexAsync(index), Is.EqualTo(index.Name != "customer"));
        }

        Assert.That(store.Range(KeyRange.Prefix("keelson/")).KeyValues, Is.Empty);
        await AssertAsync(orders.ByKey, Written);
    }

    private static Order OrderOf(int at) => new(
        100 + at,
        at == 4 ? "grace" : Customers[at % 4],
        Tags[..(at % 4)],
        new DateTime(2026, 3, 1, at * 7 % 24, 0, 0, at % 2 == 0 ? DateTimeKind.Utc : DateTimeKind.Unspecified));

    private static string Show(string name, Order order) =>
        $"{name} {order.Number} {order.Customer} {string.Join(',', order.Tags)} {order.Placed:O}";

    private static async Task AssertAsync<TKey>(
        CollectionQuery<Order, TKey> query, IEnumerable<(string Name, Order Value)> expected) => Assert.That(
        await query.EnumerateAsync().Select(static item => Show($"{item.Key}", item.Value)).ToListAsync(),
        Is.EqualTo(expected.Select(static each => Show(each.Name, each.Value))));

    private sealed record Order(int Number, string Customer, string[] Tags, DateTime Placed);
}
