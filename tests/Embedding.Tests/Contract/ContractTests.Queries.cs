using Keelson.Embedding.Tests.Queries;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Contract;

// Ordered reads and indexes.
public sealed partial class ContractTests
{
    [Test]
    public async Task Pages_Descending_AreThoseOfOneRevision()
    {
        await _one.ImportAsync(Enumerable.Range(1, 5).Select(static n => new KeyValuePair<Bytes, Bytes>($"{n}", "")));
        var query = new RangeQuery { Keys = KeyRange.From("2"), IsDescending = true, Limit = 3 };
        RangePage first = await _one.GetPageAsync(query);
        await _one.DeleteAsync("2");
        RangePage second = await _other.GetPageAsync(query, first.ContinuationToken);

        Assert.That(string.Concat(first.KeyValues.Concat(second.KeyValues).Select(kv => kv.Key)), Is.EqualTo("5432"));
        Assert.That(second.ContinuationToken, Is.Null);
    }

    [Test]
    public async Task Queries_BesideWritersOfEveryKind_AreThoseOfLinq()
    {
        var model = new QueryModel(seed: 1, names: 60);
        for (int round = 0; round < 2; round++)
        {
            await model.RunAsync(_one, _other, writes: 100, round);
        }

        Assert.That(model.Compared.Items, Is.GreaterThan(50));
    }

    [Test]
    public async Task UniqueIndex_OfTwoPrograms_GivesAKeyToOneItem()
    {
        OrderBook[] books = [new(_one), new(_other)];
        async Task<bool> TryAsync(int attempt)
        {
            try
            {
                await books[attempt % 2].Orders.PutAsync($"{attempt}", new SampleOrder("ada", 1, attempt / 4));
                return true;
            }
            catch (UniqueIndexException refusal) when (refusal.IndexName == "number")
            {
                return false;
            }
        }

        bool[] results = await Task.WhenAll(Enumerable.Range(0, 40).Select(TryAsync));
        Assert.That(results.Chunk(4).Select(static same => same.Count(static won => won)), Has.All.EqualTo(1));
        Assert.That(await books[0].Orders.ByKey.CountAsync(), Is.EqualTo(10));
    }

    [Test]
    public async Task Item_WithHundredsOfKeys_ChangesThemAllAtOnce()
    {
        var book = new OrderBook(_one);
        string TagsOf(char letter) => string.Join(' ', Enumerable.Range(0, 500).Select(tag => $"{letter}{tag}"));
        await book.Orders.PutAsync("1", new SampleOrder("ada", 1, Tags: TagsOf('a')));
        await book.Orders.PutAsync("1", new SampleOrder("ada", 1, Tags: TagsOf('b')));

        Assert.That(await book.ByTag.StartingWith("a").CountAsync(), Is.Zero);
        Assert.That(await book.ByTag.StartingWith("b").CountAsync(), Is.EqualTo(500));
    }

    [Test]
    public async Task Query_ThatCanHaveNoItems_IsEmpty_AlsoAsAView()
    {
        var book = new OrderBook(_one);
        await book.Orders.PutAsync("1", new SampleOrder("ada", 1, 5));
        await using LiveView<SampleOrder> byNumber = await book.ByNumber.From(9).Before(1).OpenViewAsync();
        await using LiveView<SampleOrder> byKey = await book.Orders.ByKey.From("1").Before("1").OpenViewAsync();

        Assert.That(await book.ByNumber.From(5).Before(5).CountAsync(), Is.Zero);
        Assert.That(await OrderBook.NamesAsync(book.Orders.ByKey.After("1").Through("1")), Is.Empty);
        Assert.That(byNumber.Current.Items.Concat(byKey.Current.Items), Is.Empty);
    }
}
