using System.Text.Json.Serialization;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: an index is right for the program that declares it, whatever other versions of it declare.</summary>
public sealed class DeclarationTests : StoreFixture
{
    private static readonly SampleOrder Ada = new("ada", 1, Number: 7);

    [JsonConverter(typeof(JsonStringEnumConverter))]
    private enum OldStatus
    {
        Open,
        Escalated,
    }

    [JsonConverter(typeof(JsonStringEnumConverter))]
    private enum NewStatus
    {
        Open,
        Waiting,
        Escalated,
    }

    [Test]
    public async Task UniqueIndex_HoldsForEveryCollectionOfItsProgram()
    {
        StoreCollection<SampleOrder> earlier = Store.GetCollection<SampleOrder>("orders/");
        await new OrderBook(Store).Orders.PutAsync("1", Ada);

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await earlier.PutAsync("2", Ada));
        await Assert.ThrowsAsync<UniqueIndexException>(
            async () => await new OrderBook(Store).Orders.PutAsync("2", Ada));
        Assert.That(await earlier.ListIndexesAsync(), Has.Count.EqualTo(3));
    }

    [Test]
    public async Task ChangedSelector_GetsAnIndexBesideTheOldOne_AndBothStayRight()
    {
        (StoreCollection<SampleOrder> older, StoreCollection<SampleOrder> newer) = (Another(), Another());
        var narrow = older.AddIndex("customer", order => order.Day > 0 ? order.Customer : null);
        await older.PutAsync("1", Ada);
        await older.PutAsync("2", Ada with { Day = 0 });
        var wide = newer.AddIndex("customer", order => order.Customer);
        await newer.PutAsync("3", Ada);
        await older.PutAsync("1", Ada with { Customer = "bob" });

        Assert.That(await OrderBook.NamesAsync(narrow), Is.EqualTo("3 1"));
        Assert.That(await OrderBook.NamesAsync(wide), Is.EqualTo("2 3 1"));
        IReadOnlyList<StoredIndex> listed = await newer.ListIndexesAsync();
        Assert.That(
            listed.Select(static index => $"{index} {index.IsDeclared}"),
            Is.EqualTo(
            [
                "customer: text by item => item.Day > 0 ? item.Customer : null False",
                "customer: text by item => item.Customer True",
            ]));
        Assert.That(
            (await newer.DropIndexAsync(listed[0]), await newer.DropIndexAsync(listed[0])), Is.EqualTo((true, false)));
        Assert.That(await OrderBook.NamesAsync(wide), Is.EqualTo("2 3 1"));
    }

    [Test]
    public async Task Selectors_ThatDifferOnlyInTheirForm_ShareAnIndex()
    {
        await Another().AddIndex("day", order => order.Day).BuildAsync();
        await Another().AddIndex("day", static (SampleOrder each) =>
            each.Day).BuildAsync();

        Assert.That(await Another().ListIndexesAsync(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task NewMemberOfAnEnum_IsNoticed_AlsoBehindACast()
    {
        StoreCollection<Ticket<OldStatus>> older = HookedStore.Elsewhere(Store).GetCollection<Ticket<OldStatus>>("t/");
        StoreCollection<Ticket<NewStatus>> newer = HookedStore.Elsewhere(Store).GetCollection<Ticket<NewStatus>>("t/");
        await older.AddIndex("status", ticket => ticket.Status).BuildAsync();
        await older.AddIndex("rank", ticket => (int)ticket.Status).BuildAsync();
        var byStatus = newer.AddIndex("status", ticket => ticket.Status);
        var byRank = newer.AddIndex("rank", ticket => (int)ticket.Status);
        await Task.WhenAll(byStatus.BuildAsync().AsTask(), byRank.BuildAsync().AsTask());
        await older.PutAsync("1", new(OldStatus.Escalated));

        Assert.That(await byStatus.EqualTo(NewStatus.Escalated).CountAsync(), Is.EqualTo(1));
        Assert.That(await byRank.EqualTo((int)NewStatus.Waiting).CountAsync(), Is.Zero);
    }

    /// <param name="changed">The one value for which the code differs. Only a query shows that of the last.</param>
    [Test]
    public async Task ChangedCodeBehindTheSameSource_GetsItsOwnIndex([Values(0, 500, 999, 507)] int changed)
    {
        StoreIndex<int, int?> Declare(Func<int, int?> rank) =>
            HookedStore.Elsewhere(Store).GetCollection<int>("n/").AddIndex("rank", value => rank(value));
        static int? Rank(int value) => value switch { 0 => null, 500 => 7, _ => 1 };
        await Store.GetCollection<int>("n/").LoadAsync(Enumerable.Range(0, 1000), static value => $"{value:000}");
        await Declare(Rank).BuildAsync();
        StoreIndex<int, int?> DeclareNewer() => Declare(value => value == changed ? 9 : Rank(value));

        StoreIndex<int, int?> newer = DeclareNewer();
        await newer.EqualTo(1).Take(changed == 507 || changed == 999 ? 1000 : 0).GetPageAsync(1000);

        Assert.That((await newer.FindAsync(9))?.Value, Is.EqualTo(changed));
        Assert.That((await DeclareNewer().FindAsync(9))?.Value, Is.EqualTo(changed));
        Assert.That(await Declare(Rank).FindAsync(9), Is.Null);
        Assert.That(await Store.GetCollection<int>("n/").ListIndexesAsync(), Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Build_NoticesAChangedConstant_ThatNoSampleShows()
    {
        StoreIndex<int, int?> Declare(int limit) => HookedStore.Elsewhere(Store).GetCollection<int>("n/")
            .AddIndex("large", value => value > limit ? value : (int?)null);
        await Store.GetCollection<int>("n/").LoadAsync(Enumerable.Range(0, 200), static value => $"{value:000}");
        await Declare(100).BuildAsync();
        StoreIndex<int, int?> newer = Declare(90);
        await newer.BuildAsync();

        Assert.That(await newer.CountAsync(), Is.EqualTo(109));
    }

    /// <param name="items">The first query waits only for so many that it is right at once.</param>
    [Test]
    public async Task AnotherBuild_NoticesAChangedConstant_WithoutBuildAsync([Values(200, 10_200)] int items)
    {
        StoreCollection<int> Open() => HookedStore.Elsewhere(Store).GetCollection<int>("n/");
        (int rare, int none) = (items - 50, -1);
        StoreIndex<int, int?> Declare(int odd) => Open().AddIndex("odd", value => value == odd ? 1 : (int?)null);
        StoreIndex<int, int?> DeclareAnew(int odd) => Open().AddIndex("odd", value => value == odd ? 1 : (int?)null);
        await Store.GetCollection<int>("n/").LoadAsync(Enumerable.Range(0, items), static value => $"{value:00000}");
        await Declare(none).BuildAsync();
        StoreIndex<int, int?> newer = DeclareAnew(rare);

        Assert.That(await newer.CountAsync(), items == 200 ? Is.EqualTo(1) : Is.InRange(0, 1));
        await Patience.UntilAsync(() => newer.CountAsync().AsTask().Result == 1);
    }

    [Test]
    public async Task Comparison_ContinuesAtTheNextStart_OfAShortLivedProgram()
    {
        const int Items = 20_200;
        await BuildOddAsync(Items);
        long found = 0;
        for (int start = 0; start < 3; start++)
        {
            using var exit = new CancellationTokenSource();
            CancellationToken exited = exit.Token;
            IKeelsonStore store = HookedStore.Create(Store, _ => exited.ThrowIfCancellationRequested());
            found = await DeclareOdd(store, static value => value == Items - 50).CountAsync();
            await exit.CancelAsync();
        }

        Assert.That(found, Is.EqualTo(1));
    }

    [Test]
    public async Task View_ThatIsOpenedDuringTheComparison_ListsAgainWhenThatFindsADifference()
    {
        const int Items = 10_200;
        await BuildOddAsync(Items);
        using var opened = new ManualResetEventSlim();
        await using LiveView<int> view =
            await DeclareOdd(HookedStore.Elsewhere(Store), value => value == Items - 50 && opened.Wait(Patience.Limit))
                .OpenViewAsync();
        Assert.That(view.Current.Items, Is.Empty);

        opened.Set();
        await Patience.UntilAsync(() => view.Current.Items.Count == 1);
    }

    [Test]
    public async Task Build_IsComparedWithAllItems_OnlyOnce()
    {
        int calls = 0;
        int Count(int value) => value + (0 * Interlocked.Increment(ref calls));
        StoreCollection<int> Open() => HookedStore.Elsewhere(Store).GetCollection<int>("n/");
        await Store.GetCollection<int>("n/").LoadAsync(Enumerable.Range(0, 500), static value => $"{value:000}");
        await Open().AddIndex("n", value => Count(value)).BuildAsync();
        List<int> seen = [Interlocked.Exchange(ref calls, 0)];
        for (int start = 0; start < 2; start++)
        {
            await Open().AddIndex("n", value => Count(value)).CountAsync();
            seen.Add(Interlocked.Exchange(ref calls, 0));
        }

        Assert.That(seen.Select(static count => count / 500), Is.EqualTo([1, 1, 0]));
    }

    [Test]
    public async Task Selector_ThatDependsOnOtherState_IsRefused()
    {
        int calls = 0;
        StoreIndex<SampleOrder, int> index = Another().AddIndex("calls", _ => calls++);
        await Another().PutAsync("1", Ada);

        Assert.That(async () => await index.GetPageAsync(1), Throws.Exception.Message.Contains("the value alone"));
    }

    [Test]
    public async Task UniqueIndex_OfTwoVersionsAtOnce_GivesAKeyToOneItem([Values("number", "renamed")] string name)
    {
        StoreCollection<SampleOrder>[] versions = [Another(), Another()];
        await versions[0].AddIndex("number", order => order.Number, isUnique: true).BuildAsync();
        await versions[1].AddIndex(name, order => order.Number + 0L, isUnique: true).BuildAsync();
        async Task PutAsync(int attempt)
        {
            try
            {
                await versions[attempt % 2].PutAsync($"{attempt}", Ada with { Number = attempt / 2 });
            }
            catch (UniqueIndexException)
            {
                // The other version was first.
            }
        }

        await Task.WhenAll(Enumerable.Range(0, 60).Select(attempt => Task.Run(() => PutAsync(attempt))));
        Assert.That(await versions[0].ByKey.CountAsync(), Is.EqualTo(30));
    }

    [Test]
    public async Task StoreOfOneProgram_DropsTheIndexOfItsEarlierVersion()
    {
        await Store.PutAsync("keelson/index/orders/\0day/s", "1 integer");
        await Store.PutAsync("keelson/index/orders/\0gone/s", "1 text");
        await Another().AddIndex("day", order => -order.Day).BuildAsync();
        StoreCollection<SampleOrder> orders = Store.GetCollection<SampleOrder>("orders/");
        await orders.AddIndex("day", order => order.Day).BuildAsync();

        IReadOnlyList<StoredIndex> listed = await orders.ListIndexesAsync();
        Assert.That(
            listed.Select(static index => $"{index}"), Is.EqualTo(
                ["day: integer by item => item.Day", "gone: format 1"]));
        Assert.That(await orders.DropIndexAsync(listed[1]));
        Assert.That(await orders.ListIndexesAsync(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task DroppedIndex_LeavesNoneOfItsKeys_AndTheOthersRight()
    {
        var book = new OrderBook(HookedStore.Elsewhere(Store));
        await book.Orders.LoadAsync(
            Enumerable.Range(0, 600).Select(number => Ada with { Number = number, Tags = "secret" }),
            static order => $"{order.Number}");
        await Another().PutAsync("5", Ada with { Number = -5 });
        await Another().DropIndexAsync("tag");

        IEnumerable<string> keys =
            Store.Enumerate(KeyRange.Prefix("keelson/")).Select(each => $"{each.Key}{each.Value}");
        Assert.That(keys, Has.None.Contains("secret"));
        var byNumber = Another().AddIndex("number", static order => order.Number);
        Assert.That((await byNumber.FindAsync(-5), await byNumber.FindAsync(5)) is ({ }, null));
    }

    [Test]
    public async Task UniqueIndex_OverDuplicates_FailsAndNamesThem_UntilTheyAreGone()
    {
        int[] numbers = [1, 2, 1, 3, 3, 1];
        await Another().LoadAsync(
            numbers.Select((number, day) => new SampleOrder("", day, number)), each => $"{each.Day}");
        var book = new OrderBook(Store);

        var refusal = await Assert.ThrowsAsync<UniqueIndexException>(async () => await book.ByNumber.BuildAsync());
        Assert.That(refusal!.Message, Does.Contain("\"0\", \"2\", \"5\"; \"3\", \"4\""));
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await book.ByNumber.FindAsync(2));
        foreach (Bytes twin in refusal.Duplicates.SelectMany(static names => names.Skip(1)))
        {
            await book.Orders.ChangeAsync(twin, static order => order! with { Number = null });
        }

        Assert.That(await OrderBook.NamesAsync(book.ByNumber), Is.EqualTo("0 1 3"));
    }

    [Test]
    public async Task Write_ThatKeepsItsKeys_PutsOnlyTheItemAndItsReceipt()
    {
        var book = new OrderBook(Store);
        await book.Orders.PutAsync("1", Ada);
        long revision = (await book.Orders.PutAsync("1", Ada)).Revision;

        Assert.That(Store.Enumerate(KeyRange.All).Count(each => each.ModRevision == revision), Is.EqualTo(2));
    }

    [TestCase("Order", null, "ends with a separator")]
    [TestCase("Café", null, "ends with a separator")]
    [TestCase("orders/", "orders/archive/", "would have the items of \"orders/archive/\"")]
    [TestCase("user_line_", "user_", "\"user_\" would have")]
    public void Prefix_ThatMayOverlapAnother_IsRefused_UnlessThatIsAllowed(string first, string? second, string message)
    {
        void Open()
        {
            Store.GetCollection<int>(first);
            Store.GetCollection<string>(second ?? first);
        }

        Assert.That(Open, Throws.ArgumentException.With.Message.Contains(message));
        Store.AllowOverlap(second?.Length < first.Length ? second : first);
        Assert.That(Open, Throws.Nothing);
    }

    private static StoreIndex<int, int?> DeclareOdd(IKeelsonStore store, Func<int, bool> isOdd) =>
        store.GetCollection<int>("n/").AddIndex("odd", value => isOdd(value) ? 1 : (int?)null);

    /// <summary>Its selector is another method than that of <see cref="DeclareOdd"/>, and so another build.</summary>
    private async Task BuildOddAsync(int items)
    {
        Func<int, bool> isOdd = static _ => false;
        StoreCollection<int> numbers = HookedStore.Elsewhere(Store).GetCollection<int>("n/");
        await numbers.LoadAsync(Enumerable.Range(0, items), static value => $"{value:00000}");
        await numbers.AddIndex("odd", value => isOdd(value) ? 1 : (int?)null).BuildAsync();
    }

    private StoreCollection<SampleOrder> Another() => OrderBook.Plain(Store);

    private sealed record Ticket<TStatus>(TStatus Status);
}
