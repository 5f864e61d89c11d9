using Keelson.Store;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Simulation.Indexes;

/// <summary>
/// Goal: builds with one selector's source get right results, whichever of them gives an item its entries. Each keeps a
/// number as its own key, except that the second build gives 21 the key 0, and the third does so with 22.
/// </summary>
public sealed class SharedIndexScenarios
{
    private const string Prefix = "numbers/";

    /// <summary>A query corrects these in memory, and repairs them afterwards.</summary>
    private const int Few = 40;

    /// <summary>These are repaired first, in several writes.</summary>
    private const int Many = 260;

    [Test]
    public void Fill_ThatAnotherBuildOvertakes_MixesNoKeys([Values(Few, Many)] int items, [Values] bool isAsked) =>
        AtEachRequest(async (run, interruption) =>
        {
            await LoadAsync(run, items);
            (Build first, Build second) = (First(run), Second(run));
            await interruption.DuringAsync(
                second, isAsked ? second.FillAsync : second.CountAsync, meanwhile: first.FillAsync);

            await RequireRightAsync(second, first, Second(run), First(run));
        });

    [Test]
    public void Fill_OfThreeBuildsAtOnce_MixesNoKeys([Values(Few, Many)] int items, [Values(0, 5, 20)] int apart) =>
        IndexRun.Play(async run =>
        {
            await LoadAsync(run, items);
            Build[] builds = [First(run), Second(run), Third(run)];
            await Task.WhenAll(builds.Select(async (build, at) =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(1 + (at * apart)), run.Time);
                await build.FillAsync();
            }));

            await RequireRightAsync([.. builds, First(run), Second(run), Third(run)]);
        });

    [Test]
    public void Fill_OfAKilledBuild_IsContinuedByAnother_AndRolledBack([Values(Few, Many)] int items) =>
        AtEachRequest(async (run, interruption) =>
        {
            await LoadAsync(run, items);
            Build first = First(run);
            Exception? end = await VirtualThread.CatchAsync(
                interruption.DuringAsync(first, first.FillAsync, () => Task.FromResult(first.Link.IsCut = true)));
            Assert.That(end, Is.Null.Or.TypeOf<StoreException>());

            await RequireRightAsync(Second(run), First(run));
        });

    [Test]
    public void Fill_WhoseIndexIsDropped_BeginsAgain([Values(Few, Many)] int items) =>
        AtEachRequest(async (run, interruption) =>
        {
            await LoadAsync(run, items);
            (Build first, Build second) = (First(run), Second(run));
            await interruption.DuringAsync(second, second.FillAsync, async () =>
            {
                await Plain(run).DropIndexAsync("key");
                await first.FillAsync();
            });

            await RequireRightAsync(second, first);
        });

    [Test]
    public void UniqueKey_OfAnItemThatAnotherBuildRepairs_IsRefused() => AtEachRequest(async (run, interruption) =>
    {
        (Build first, Build second) = await ShareAsync(run);
        await WriteAsync(Plain(run), 21);

        Assert.That(
            await VirtualThread.CatchAsync(
                interruption.DuringAsync(second, () => WriteAsync(second.Numbers, 0), meanwhile: first.CountAsync)),
            Is.TypeOf<UniqueIndexException>());
    });

    [Test]
    public void Fill_OfAFurtherIndex_KeepsTheEntriesOfTheSharedOne() => IndexRun.Play(static async run =>
    {
        (Build first, Build second) = await ShareAsync(run);
        await WriteAsync(first.Numbers, 21);
        await first.CountAsync();
        await second.Numbers.AddIndex("half", static value => value / 2).BuildAsync();

        await RequireRightAsync(first, second);
    });

    [Test]
    public void Item_ThatAReaderHasOnlyCorrected_IsComparedOnceItHasEntries() => IndexRun.Play(static async run =>
    {
        (Build first, Build second) = await ShareAsync(run);
        second.Link.IsReadOnly = true;
        await WriteAsync(Plain(run), 21);
        await second.CountAsync();
        await MarkAsync(run, first);

        // It needs an index of its own now, which it may not build.
        Assert.That(await VirtualThread.CatchAsync(second.CountAsync()), Is.TypeOf<StoreException>());
        second.Link.IsReadOnly = false;
        await RequireRightAsync(second);
    });

    [Test]
    public void Item_ThatNoBuildHadPlaced_IsComparedOnceItHasEntries() => IndexRun.Play(static async run =>
    {
        await LoadAsync(run, Few);
        Build failing = Start(run, 0, static numbers =>
        {
            static int KeyOf(int value) => value == 21 ? throw new InvalidDataException() : value;
            return numbers.AddIndex("key", static value => KeyOf(value));
        });
        Assert.That(await VirtualThread.CatchAsync(failing.FillAsync()), Is.TypeOf<InvalidOperationException>());
        Build second = Second(run);
        await second.Numbers.ListIndexesAsync();
        await First(run).CountAsync();

        await RequireRightAsync(second);
    });

    [Test]
    public void Item_ThatARestoreBringsBack_IsCompared([Values] bool hadStarted) => IndexRun.Play(async run =>
    {
        await LoadAsync(run, 20);
        (Build first, Build second) = (First(run), Second(run));
        await first.CountAsync();
        await (hadStarted ? second : first).CountAsync();
        await WriteAsync(first.Numbers, 21);
        await MarkAsync(run, first);
        long backup = run.Timeline.Revision;
        await first.Link.DeleteAsync(KeyRange.Single($"{Prefix}021"));
        await second.CountAsync();

        run.Restore(backup, reusesRevisions: false);
        await RequireRightAsync(second);
    });

    /// <summary>Otherwise the build that has left an index before would blame its own selector.</summary>
    [Test]
    public void Build_ThatStartsWhileTheCatalogChanges_IsRecorded() => AtEachRequest(async (run, interruption) =>
    {
        (Build first, Build second) = await ShareAsync(run);
        await WriteAsync(second.Numbers, 21);
        await first.CountAsync();
        Build third = Third(run);
        StoreIndex<int, int> byHalf = Plain(run).AddIndex("half", static value => value / 2);
        await interruption.DuringAsync(third, third.CountAsync, async () => await byHalf.BuildAsync());
        await WriteAsync(third.Numbers, 22);

        await RequireRightAsync(first, third);
    });

    private static Build First(IndexRun run) => Start(run, 0, static numbers =>
    {
        static int KeyOf(int value) => value;
        return numbers.AddIndex("key", static value => KeyOf(value), isUnique: true);
    });

    private static Build Second(IndexRun run) => Start(run, 21, static numbers =>
    {
        static int KeyOf(int value) => value == 21 ? 0 : value;
        return numbers.AddIndex("key", static value => KeyOf(value), isUnique: true);
    });

    private static Build Third(IndexRun run) => Start(run, 22, static numbers =>
    {
        static int KeyOf(int value) => value == 22 ? 0 : value;
        return numbers.AddIndex("key", static value => KeyOf(value), isUnique: true);
    });

    private static Build Start(IndexRun run, int zero, Func<StoreCollection<int>, StoreIndex<int, int>> declare)
    {
        var link = new ProgramLink(run);
        StoreCollection<int> numbers = link.GetCollection<int>(Prefix);
        return new Build(link, numbers, declare(numbers), zero);
    }

    private static StoreCollection<int> Plain(IndexRun run) => new ProgramLink(run).GetCollection<int>(Prefix);

    private static Task<long> LoadAsync(IndexRun run, int items) =>
        Plain(run).LoadAsync(Enumerable.Range(1, items), static value => $"{value:000}");

    private static async Task WriteAsync(StoreCollection<int> numbers, int value) =>
        await numbers.ChangeAsync($"{value:000}", _ => value);

    private static async Task MarkAsync(IndexRun run, Build build)
    {
        run.Timeline.Pass(CheckRules.RevisionsUnmarked);
        await build.CountAsync();
    }

    private static async Task<(Build First, Build Second)> ShareAsync(IndexRun run)
    {
        await LoadAsync(run, 20);
        (Build first, Build second) = (First(run), Second(run));
        await first.CountAsync();
        await second.CountAsync();
        Assert.That(await second.Numbers.ListIndexesAsync(), Has.Count.EqualTo(1));
        return (first, second);
    }

    /// <summary>Only counts, because a query that returns an item compares it too.</summary>
    private static async Task RequireRightAsync(params Build[] builds)
    {
        foreach (Build build in builds)
        {
            Assert.That(
                (await build.Index.EqualTo(0).CountAsync(), await build.Index.EqualTo(21).CountAsync()),
                Is.EqualTo((build.Zero == 0 ? 0 : 1, build.Zero == 21 ? 0 : 1)),
                $"the build that gives {build.Zero} the key 0");
        }
    }

    /// <summary>Plays a scenario once for each request of the call that it interrupts.</summary>
    private static void AtEachRequest(Func<IndexRun, Interruption, Task> scenario)
    {
        for (int request = 1; ; request++)
        {
            var interruption = new Interruption(request);
            TestContext.Out.WriteLine($"before request {request}");
            IndexRun.Play(run => scenario(run, interruption));
            if (!interruption.HasHappened)
            {
                Assert.That(request, Is.GreaterThan(1));
                return;
            }
        }
    }

    private sealed class Interruption(int request)
    {
        public bool HasHappened { get; private set; }

        public async Task DuringAsync(Build build, Func<Task> call, Func<Task> meanwhile)
        {
            int requests = 0;
            Task other = Task.CompletedTask;
            build.Link.Arriving = () => ++requests == request ? other = meanwhile() : other;
            try
            {
                await call();
            }
            finally
            {
                (build.Link.Arriving, HasHappened) = (null, requests >= request);
            }
        }
    }

    /// <param name="Zero">The number that has the key 0.</param>
    private sealed record Build(ProgramLink Link, StoreCollection<int> Numbers, StoreIndex<int, int> Index, int Zero)
    {
        public async Task FillAsync() => await Index.BuildAsync();

        public async Task CountAsync() => await Index.CountAsync();
    }
}
