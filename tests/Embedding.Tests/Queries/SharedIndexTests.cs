using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>
/// Goal: two builds that have agreed on an index get right results when their selectors differ on a later item. Here
/// they differ on the numbers from 51 to 100.
/// </summary>
public sealed class SharedIndexTests : StoreFixture
{
    [Test]
    public async Task RunningBuilds_NoticeEachOthersItems()
    {
        (Program older, Program newer) = await ShareAsync();
        await older.Numbers.PutAsync("250 older", 70);
        await newer.Numbers.PutAsync("250 newer", 70);

        Assert.That((await newer.CountAsync(), await older.CountAsync()), Is.EqualTo((252, 250)));
    }

    [Test]
    public async Task Build_NoticesAnItemBehindTheMark([Values] bool restarts, [Values] bool isCompacted)
    {
        (Program older, Program newer) = await ShareAsync();
        await older.Numbers.PutAsync("250 older", 70);
        for (int write = 0; write < 1100; write++)
        {
            await Store.PutAsync("other", "");
        }

        await older.CountAsync();
        if (isCompacted)
        {
            await Store.CompactAsync(Store.Revision);
        }

        Assert.That(await (restarts ? Newer(Elsewhere()) : newer).CountAsync(), Is.EqualTo(251));
    }

    [Test]
    public async Task UniqueKey_ThatOnlyThisBuildSeesInAnItem_IsRefused([Values] bool hasMovedOn)
    {
        StoreCollection<string> Open() => Elsewhere().GetCollection<string>("mail/");
        Func<string, string> normal = static mail => mail;
        StoreCollection<string> older = Open();
        await older.AddIndex("mail", mail => normal(mail), isUnique: true).BuildAsync();
        async Task<(StoreCollection<string>, StoreIndex<string, string>)> StartNewerAsync()
        {
            Func<string, string> normal = static mail => mail.ToLowerInvariant();
            StoreCollection<string> mails = Open();
            StoreIndex<string, string> index = mails.AddIndex("mail", mail => normal(mail), isUnique: true);
            await index.CountAsync();
            return (mails, index);
        }

        (StoreCollection<string> newer, _) = await StartNewerAsync();
        (_, StoreIndex<string, string> neighbour) = await StartNewerAsync();
        await older.PutAsync("1", "Ann");
        if (hasMovedOn)
        {
            await neighbour.CountAsync();
            await newer.DeleteAsync("none");
        }

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await newer.PutAsync("2", "ann"));
    }

    [Test]
    public async Task Index_ThatABuildHasBegunAfterADifference_IsNotSharedWhileItIsEmpty()
    {
        (Program older, _) = await ShareAsync();
        await older.Numbers.PutAsync("!", 70);

        // This build finds the difference among its samples, and begins an index that its write does not complete.
        Program newer = Newer(Elsewhere());
        await newer.Numbers.PutAsync("other", 0);
        Assert.That(await Older(Elsewhere()).CountAsync(), Is.EqualTo(250));
        Assert.That(await newer.CountAsync(), Is.EqualTo(251));
    }

    [Test]
    public async Task Build_ThatLeavesTwice_StaysRight()
    {
        (Program older, Program newer) = await ShareAsync();
        for (int round = 0; round < 2; round++)
        {
            await older.Numbers.PutAsync("250 older", 70);
            Assert.That(await newer.CountAsync(), Is.EqualTo(251));
            await older.Numbers.DeleteAsync("250 older");
            older = Older(Elsewhere());
            Assert.That(await older.CountAsync(), Is.EqualTo(250));
        }
    }

    [Test]
    public async Task Build_ThatMovesToAThirdBuildsIndex_LeavesItForALateItem([Values] bool isAsked)
    {
        StoreCollection<int> Open() => Elsewhere().GetCollection<int>("n/");
        Program Third()
        {
            const int Limit = 60;
            StoreCollection<int> numbers = Open();
            return new(numbers, numbers.AddIndex("large", static value => value > Limit));
        }

        // The first use of an index does not wait for the comparison of the last item.
        await Open().LoadAsync(Enumerable.Range(0, 10_100).Select(static at => -at), static value => $"{-value:00000}");
        (Program older, Program newer) = (Older(Elsewhere()), Newer(Elsewhere()));
        await older.Large.BuildAsync();
        await newer.Large.BuildAsync();
        await older.Numbers.PutAsync("!", 70);
        await older.Numbers.PutAsync("10050", 55);
        await Third().Large.BuildAsync();

        if (isAsked)
        {
            await newer.Large.BuildAsync();
        }

        await Patience.UntilAsync(() => newer.CountAsync().Result == 2);
    }

    [Test]
    public async Task EmbeddedStore_IsComparedAgain_AfterARollback()
    {
        string folder = Directory.CreateTempSubdirectory().FullName;
        async Task<long> RunAsync(Func<IKeelsonStore, Program> start, Func<Program, Task> work)
        {
            await using var store = KeyValueStore.Open(folder);
            Program program = start(store);
            await work(program);
            return await program.CountAsync();
        }

        try
        {
            await RunAsync(Older, LoadAsync);
            await RunAsync(Newer, static async newer => await newer.Numbers.PutAsync("250 newer", 70));
            Assert.That(await RunAsync(Older, static _ => Task.CompletedTask), Is.EqualTo(250));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The selectors have one source, but are different methods, which counts as different builds.</summary>
    private static Program Older(IKeelsonStore store)
    {
        const int Limit = 100;
        StoreCollection<int> numbers = store.GetCollection<int>("n/");
        return new(numbers, numbers.AddIndex("large", static value => value > Limit));
    }

    private static Program Newer(IKeelsonStore store)
    {
        const int Limit = 50;
        StoreCollection<int> numbers = store.GetCollection<int>("n/");
        return new(numbers, numbers.AddIndex("large", static value => value > Limit));
    }

    private static async Task LoadAsync(Program program) => await program.Numbers.LoadAsync(
        Enumerable.Range(0, 500).Select(static at => at % 2 == 0 ? -at : 200 + at),
        static value => $"{(value > 0 ? value - 200 : -value):000}");

    private IKeelsonStore Elsewhere() => HookedStore.Elsewhere(Store);

    private async Task<(Program Older, Program Newer)> ShareAsync()
    {
        (Program older, Program newer) = (Older(Elsewhere()), Newer(Elsewhere()));
        await LoadAsync(older);
        Assert.That((await older.CountAsync(), await newer.CountAsync()), Is.EqualTo((250, 250)));
        Assert.That(await newer.Numbers.ListIndexesAsync(), Has.Count.EqualTo(1));
        return (older, newer);
    }

    private sealed record Program(StoreCollection<int> Numbers, StoreIndex<int, bool> Large)
    {
        public async Task<long> CountAsync() => await Large.EqualTo(true).CountAsync();
    }
}
