using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: an index has its keys in their natural order, and finds each by an equal one.</summary>
public sealed class KeyOrderTests : StoreFixture
{
    private int _indexes;

    private enum Size : short
    {
        Small = -1,
        Large = 300,
    }

    [Test]
    public async Task Numbers_AreInTheirOrder()
    {
        await RequireOrderAsync(long.MinValue, -256, -1, 0, 1, 255, 256, long.MaxValue);
        await RequireOrderAsync(0UL, 1UL, 1UL << 63, ulong.MaxValue);
        await RequireOrderAsync<byte>(0, 127, 128, 255);
        await RequireOrderAsync(double.NaN, double.NegativeInfinity, -1.5, -double.Epsilon, 0, 1e-300, 2, 1 / 0.0);
        await RequireOrderAsync(-2f, 0.1f, 3f);
        await RequireOrderAsync(decimal.MinValue, -1.5m, -1.05m, -1e-28m, 0m, 1e-28m, 0.9m, 1m, 10m, decimal.MaxValue);
        await RequireOrderAsync(Size.Small, Size.Large);
        await RequireOrderAsync(false, true);
        await RequireOrderAsync('A', 'a', 'é');
    }

    [Test]
    public async Task Texts_Times_AndGuids_AreInTheirOrder()
    {
        await RequireOrderAsync("", "\0", "\0\0", "\0\u0001", "A", "a", "a\0", "a\u0001", "ab", "é", "😀", "\uFB01");
        var noon = new DateTimeOffset(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
        await RequireOrderAsync(noon.AddTicks(-1).ToOffset(TimeSpan.FromHours(9)), noon, DateTimeOffset.MaxValue);
        DateTime TimeOf(int minute, DateTimeKind kind) => new(2030, 1, 1, 12, minute, 0, kind);
        await RequireOrderAsync(
            DateTime.MinValue, TimeOf(0, DateTimeKind.Utc), TimeOf(1, DateTimeKind.Local),
            TimeOf(2, DateTimeKind.Unspecified), TimeOf(3, DateTimeKind.Local));
        await RequireOrderAsync(DateOnly.MinValue, new DateOnly(2030, 1, 1));
        await RequireOrderAsync(TimeOnly.MinValue, new TimeOnly(1, 0));
        await RequireOrderAsync(TimeSpan.MinValue, TimeSpan.Zero, TimeSpan.FromDays(1));
        var random = new Random(1);
        Guid Draw(int _) => new(random.GetItems<byte>([0, 1, 200], 16));
        await RequireOrderAsync([.. Enumerable.Range(0, 50).Select(Draw).Order()]);
    }

    [Test]
    public async Task Tuples_AreInTheOrderOfTheirParts_WithNullFirst()
    {
        await RequireOrderAsync<(string?, int?, string)>(
            (null, 9, "z"), ("", null, "z"), ("a", -1, "z"), ("a", 0, ""), ("a", 0, "a"), ("a\0", -5, ""));
    }

    [Test]
    public async Task Keys_ThatAreEqualButLookDifferent_FindEachOther()
    {
        var noon = new DateTimeOffset(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
        StoreCollection<int> items = Store.GetCollection<int>("items/");
        var index = items.AddIndex("all", _ => (1.50m, -0.0, noon.ToOffset(TimeSpan.FromHours(2)), "ab"));
        await items.PutAsync("1", 0);

        Assert.That(await index.FindAsync((1.5m, 0.0, noon, "ab")), Is.Not.Null);
        Assert.That(await index.StartingWith((1.5m, 0.0, noon, "a")).CountAsync(), Is.EqualTo(1));
        Assert.That(await index.WithFirst(1.5m, 0.0).CountAsync(), Is.EqualTo(1));
        Assert.That(await index.WithFirst(1.5m, 1.0, noon).CountAsync(), Is.Zero);
    }

    [Test]
    public async Task Tuple_ThatLeavesItemsOut_IsNarrowedByItsFirstParts()
    {
        StoreCollection<int> items = Store.GetCollection<int>("items/");
        var even = items.AddIndex("even", value => value % 2 == 0 ? (value / 10, value) : ((int, int)?)null);
        await items.LoadAsync(Enumerable.Range(0, 30), static value => $"{value}");

        Assert.That(await OrderBook.NamesAsync(even.WithFirst(1)), Is.EqualTo("10 12 14 16 18"));
    }

    /// <summary>The items' own keys descend, so only the index can give the order.</summary>
    private async Task RequireOrderAsync<TKey>(params TKey[] keys)
    {
        StoreCollection<int> items = Store.GetCollection<int>($"{_indexes++}/");
        StoreIndex<int, TKey> index = items.AddIndex("key", place => keys[place], isUnique: true);
        for (int place = 0; place < keys.Length; place++)
        {
            await items.PutAsync($"{900 - place}", place);
            Assert.That((await index.FindAsync(keys[place]))?.Value, Is.EqualTo(place));
        }

        Assert.That(await index.EnumerateAsync().Select(item => keys[item.Value]).ToArrayAsync(), Is.EqualTo(keys));
    }
}
