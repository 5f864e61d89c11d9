using System.Collections.Concurrent;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: the view of a query stays current, and pays only for its own items.</summary>
public sealed class IndexViewTests : StoreFixture
{
    [Test]
    public async Task Window_MovesAnUnchangedItem_WhoseFirstKeyIsSkippedNow()
    {
        var book = new OrderBook(Store);
        (SampleOrder both, SampleOrder between) = (new("", 1, Tags: "b d"), new("", 2, Tags: "c"));
        await book.Orders.PutAsync("skipped", new SampleOrder("", 0, Tags: "a"));
        await book.Orders.PutAsync("both", both);
        await book.Orders.PutAsync("between", between);
        await using LiveView<SampleOrder> view = await book.ByTag.Skip(1).OpenViewAsync();
        await OrderBook.UntilAsync(view, $"both={both}", $"between={between}");

        await book.Orders.DeleteAsync("skipped");
        await OrderBook.UntilAsync(view, $"between={between}", $"both={both}");
    }

    [Test]
    public async Task View_FollowsItemsInAndOut_InTheOrderOfTheIndex([Values] bool writesWithoutIndex)
    {
        StoreCollection<int> indexed = Store.GetCollection<int>("scores/");
        StoreIndex<int, int> byTens = indexed.AddIndex("tens", static score => score / 10);
        StoreCollection<int> scores =
            writesWithoutIndex ? HookedStore.Elsewhere(Store).GetCollection<int>("scores/") : indexed;
        await scores.PutAsync("a", 10);
        await using LiveView<int> view = await byTens.From(1).Descending().OpenViewAsync();
        Assert.That(view.Current.Items["a"], Is.EqualTo(10));

        await scores.PutAsync("b", 20);
        await OrderBook.UntilAsync(view, "b=20", "a=10");
        await scores.PutAsync("b", 21);
        await OrderBook.UntilAsync(view, "b=21", "a=10");
        await scores.PutAsync("a", 30);
        await OrderBook.UntilAsync(view, "a=30", "b=21");
        await scores.PutAsync("a", 5);
        await scores.DeleteAsync("b");
        await OrderBook.UntilAsync(view);
    }

    [Test]
    public async Task Views_OfOneIndex_ReadAChangeOutsideTheirRangesOnceTogether()
    {
        var writer = new OrderBook(Store);
        await IndexTests.ImportAsync(Store, 300);
        ConcurrentQueue<int?> read = [];
        StoreIndex<SampleOrder, int?> byNumber = OrderBook.Plain(Store).AddIndex("number", order =>
        {
            read.Enqueue(order.Number);
            return order.Number;
        });
        await byNumber.BuildAsync();
        read.Clear();
        await using LiveView<SampleOrder> other = await byNumber.From(299).OpenViewAsync();
        await using IAsyncEnumerator<CollectionState<SampleOrder>> states =
            byNumber.From(298).WatchAsync().GetAsyncEnumerator();
        await states.MoveNextAsync();

        await writer.Orders.PutAsync("5", new SampleOrder("bob", 2, 5));
        await writer.Orders.PutAsync("new", new SampleOrder("bob", 2, 400));
        await states.MoveNextAsync();

        Assert.That(states.Current.Changed, Is.EqualTo(new Bytes[] { "new" }));
        Assert.That(read.Where(static number => number < 298), Is.EqualTo([5]));
    }

    [Test]
    public async Task Watch_OfADroppedIndex_GoesOn()
    {
        StoreCollection<int> scores = Store.GetCollection<int>("scores/");
        await scores.PutAsync("a", 1);
        await using LiveView<int> view = await scores.AddIndex("score", static score => score).OpenViewAsync();

        await scores.DropIndexAsync("score");
        await scores.PutAsync("b", 0);
        await Store.CompactAsync((await Store.PutAsync("other", "")).Revision);
        await OrderBook.UntilAsync(view, "b=0", "a=1");
    }

    [Test]
    public async Task View_OfTheGreatestTwo_RefillsItself([Values] bool isIndexed, [Values(0, 1)] int skipped)
    {
        StoreCollection<int> scores = Store.GetCollection<int>("scores/");
        await scores.LoadAsync([1, 2, 3, 4, 5], static score => $"{score}");
        await scores.LoadAsync(Enumerable.Repeat(99, skipped), static score => $"{score}");
        await using LiveView<int> view = await (isIndexed
            ? scores.AddIndex("score", static score => score).Descending().Skip(skipped).Take(2).OpenViewAsync()
            : scores.ByKey.Descending().Skip(skipped).Take(2).OpenViewAsync());
        await OrderBook.UntilAsync(view, "5=5", "4=4");

        await scores.PutAsync("7", 7);
        await OrderBook.UntilAsync(view, "7=7", "5=5");
        await Task.WhenAll(scores.DeleteAsync("7").AsTask(), scores.DeleteAsync("5").AsTask());
        await OrderBook.UntilAsync(view, "4=4", "3=3");
        await scores.DeleteAsync(skipped > 0 ? "99" : "4");
        await OrderBook.UntilAsync(view, "3=3", "2=2");
    }

    [Test]
    public async Task View_WithAPredicate_FollowsChangesThatKeepTheKey()
    {
        var book = new OrderBook(Store);
        SampleOrder tagged = new("ada", 1, Tags: "gift"), plain = tagged with { Tags = "" };
        await book.Orders.PutAsync("1", tagged);
        await book.Orders.PutAsync("2", plain);
        await using LiveView<SampleOrder> view =
            await book.ByCustomer.WithFirst("ada").Where(static order => order.Tags.Length > 0).OpenViewAsync();
        await OrderBook.UntilAsync(view, $"1={tagged}");

        await book.Orders.PutAsync("1", plain);
        await book.Orders.PutAsync("2", tagged);
        await OrderBook.UntilAsync(view, $"2={tagged}");
    }

    [Test]
    public async Task View_OfAClosedStore_Fails()
    {
        await using LiveView<SampleOrder> view = await new OrderBook(Store).ByTag.OpenViewAsync();
        await Store.DisposeAsync();

        Exception? failure = await Assert.CatchAsync(() => OrderBook.UntilAsync(view, "never"));
        Assert.That(failure, Is.TypeOf<StoreException>().Or.TypeOf<ObjectDisposedException>());
    }
}
