using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: the view of a query stays current, and pays only for its own items.</summary>
public sealed class IndexViewTests : StoreFixture
{
    [Test]
    public async Task View_FollowsItemsInAndOut_InTheOrderOfTheIndex([Values] bool writesWithoutIndex)
    {
        StoreCollection<int> indexed = Store.GetCollection<int>("scores/");
        StoreIndex<int, int> byTens = indexed.AddIndex("tens", static score => score / 10);
        StoreCollection<int> scores = writesWithoutIndex ? Store.GetCollection<int>("scores/") : indexed;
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
    public async Task Watch_ReadsOnlyTheItemsOfItsRange()
    {
        var writer = new OrderBook(Store);
        await IndexTests.ImportAsync(Store, 300);
        await writer.ByNumber.BuildAsync();
        HashSet<int?> read = [];
        StoreIndex<SampleOrder, int?> byNumber = OrderBook.Plain(Store).AddIndex("number", order =>
        {
            read.Add(order.Number);
            return order.Number;
        });
        await byNumber.BuildAsync();
        read.Clear();

        await using IAsyncEnumerator<CollectionState<SampleOrder>> states =
            byNumber.From(298).WatchAsync().GetAsyncEnumerator();
        await states.MoveNextAsync();
        await writer.Orders.PutAsync("5", new SampleOrder("bob", 2, 5));
        await writer.Orders.PutAsync("new", new SampleOrder("bob", 2, 400));
        await states.MoveNextAsync();

        Assert.That(states.Current.Changed, Is.EqualTo(new Bytes[] { "new" }));
        Assert.That(read, Is.EquivalentTo([298, 299, 400]));
    }

    [Test]
    public async Task Watch_OfADroppedIndex_OrBehindACompaction_ShowsOnlyRealChanges()
    {
        StoreCollection<int> scores = Store.GetCollection<int>("scores/");
        StoreIndex<int, int> index = scores.AddIndex("score", static score => score);
        await scores.PutAsync("a", 1);
        await using IAsyncEnumerator<CollectionState<int>> states = index.WatchAsync().GetAsyncEnumerator();
        await states.MoveNextAsync();

        await scores.DropIndexAsync("score");
        await states.MoveNextAsync();
        Assert.That((states.Current.Items.Count, states.Current.Changed.Count), Is.EqualTo((1, 0)));

        await scores.PutAsync("b", 0);
        await scores.DeleteAsync("a");
        await Store.CompactAsync((await Store.PutAsync("other", "")).Revision);
        await states.MoveNextAsync();
        Assert.That(states.Current.Items.Keys, Is.EqualTo(new Bytes[] { "b" }));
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
