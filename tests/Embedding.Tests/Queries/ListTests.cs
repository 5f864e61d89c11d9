using System.Buffers.Text;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>
/// Goal: predicates, windows and pages are those of LINQ, and a client gains nothing by altering a token.
/// </summary>
public sealed class ListTests : StoreFixture
{
    [Test]
    public async Task Pages_WithPredicateSkipAndTake_AreThoseOfLinq([Values] bool isIndexed)
    {
        StoreCollection<int> numbers = Store.GetCollection<int>("n/");
        StoreIndex<int, Bytes> index = numbers.AddIndex("name", static Bytes (value) => $"{value:000}");
        await numbers.LoadAsync(Enumerable.Range(0, 200), static value => $"{value:000}");
        var random = new Random(1);
        for (int round = 0; round < 300; round++)
        {
            CollectionQuery<int, Bytes> query = isIndexed ? index : numbers.ByKey;
            IEnumerable<int> expected = Enumerable.Range(0, 200);
            (int divisor, int skipped, int taken) = (random.Next(1, 60), random.Next(210), random.Next(30));
            void Maybe(Func<CollectionQuery<int, Bytes>> ours, Func<IEnumerable<int>> linq) =>
                (query, expected) = random.Next(2) == 0 ? (ours(), linq()) : (query, expected);
            Maybe(() => query.Descending(), () => expected.Reverse());
            Maybe(
                () => query.Where(value => value % divisor == 0), () => expected.Where(value => value % divisor == 0));
            Maybe(() => query.Skip(skipped / divisor), () => expected.Skip(skipped / divisor));
            Maybe(() => query.Take(taken), () => expected.Take(taken));
            Maybe(() => query.Skip(divisor % 4), () => expected.Skip(divisor % 4));

            List<int[]> pages = [];
            int size = random.Next(1, 40);
            for (string? token = ""; token is not null;)
            {
                CollectionPage<int> page = await query.GetPageAsync(size, token);
                pages.Add([.. page.Items.Select(static item => item.Value)]);
                token = page.ContinuationToken;
            }

            Assert.That(pages, Is.EqualTo(expected.Chunk(size).DefaultIfEmpty([])), $"round {round}");
            Assert.That(await query.EnumerateAsync().Select(item => item.Value).ToListAsync(), Is.EqualTo(expected));
            Assert.That(await query.CountAsync(), Is.EqualTo(expected.Count()));
        }
    }

    [Test]
    public async Task Skip_ReadsNoItemThatItSkips()
    {
        StoreCollection<int> numbers = Store.GetCollection<int>("n/");
        await Store.PutAsync("n/1", "no JSON");
        await numbers.PutAsync("2", 2);

        Assert.That(await OrderBook.NamesAsync(numbers.ByKey.Skip(1)), Is.EqualTo("2"));
        Assert.That(() => numbers.ByKey.Take(1).From("2"), Throws.InvalidOperationException);
    }

    [Test]
    public async Task Token_WithAnyBitAltered_IsRefused([Values("plain", "keys", "index")] string kind)
    {
        var book = new OrderBook(Store);
        await IndexTests.ImportAsync(Store, 5);
        async Task<string?> NextAsync(string? token) => kind switch
        {
            "plain" => Store.GetPage(new RangeQuery { Keys = book.Orders.Keys, Limit = 1 }, token).ContinuationToken,
            "keys" => (await book.Orders.ByKey.GetPageAsync(1, token)).ContinuationToken,
            _ => (await book.ByNumber.GetPageAsync(1, token)).ContinuationToken,
        };

        byte[] token = Base64Url.DecodeFromChars(await NextAsync(""));
        for (int bit = 0; bit < 8 * token.Length; bit++)
        {
            byte[] altered = [.. token];
            altered[bit / 8] ^= (byte)(1 << (bit % 8));
            var refusal = await Assert.ThrowsAsync<StoreException>(() => NextAsync(Base64Url.EncodeToString(altered)));
            Assert.That(refusal!.Error, Is.EqualTo(StoreError.Malformed));
        }

        Assert.That(await NextAsync(Base64Url.EncodeToString(token)), Is.Not.Null);
    }

    [Test]
    public async Task Secret_OfTokens_IsOnNoPage()
    {
        await IndexTests.ImportAsync(Store, 2);
        Store.GetPage(new RangeQuery { Keys = KeyRange.All, Limit = 1 });

        Assert.That(Store.Get("keelson/page-key"), Is.Not.Null);
        Assert.That(Store.GetPage(KeyRange.All).KeyValues, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Token_OfAUserWithoutASharedSecret_GoesOnInTheNewestState_OnAnotherInstance()
    {
        StoreCollection<SampleOrder> ReadOnly() => HookedStore.Create(Store, static _ => { }, refuses: "Transact")
            .GetCollection<SampleOrder>("orders/");
        (StoreCollection<SampleOrder> one, StoreCollection<SampleOrder> other) = (ReadOnly(), ReadOnly());
        await IndexTests.ImportAsync(Store, 3);
        string? token = (await one.ByKey.GetPageAsync(1)).ContinuationToken;
        await Store.DeleteAsync("orders/1");

        Assert.That((await one.ByKey.GetPageAsync(5, token)).Items, Has.Count.EqualTo(2));
        Assert.That((await other.ByKey.GetPageAsync(5, token)).Items.Single().Key, Is.EqualTo((Bytes)"2"));
    }
}
