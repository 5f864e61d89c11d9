using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Workshop;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>
/// Runs several editions of a program at once on real threads, with transactions, queries, views and at last a
/// migration, and compares all that they have seen with the store's history.
/// </summary>
/// <param name="store">An empty one.</param>
/// <param name="connect">Returns the same data for another program.</param>
internal sealed class WorkshopModel(int seed, IKeelsonStore store, Func<IKeelsonStore> connect)
{
    private const int Names = 16;
    private const int CallersPerProgram = 2;
    private const int ViewsPerProgram = 3;

    private readonly List<WatchChange> _changes = [];
    private readonly PartDraws _draws = new(seed, Names);
    private long _covered = 1;

    public PartJournal Journal =>
        field ??= new(async () => (await store.RangeAsync(KeyRange.Single("any"))).Revision);

    /// <param name="calls">Of each caller in each phase.</param>
    public async Task RunAsync(int calls)
    {
        IPartProgram Start(Edition edition, IKeelsonStore? own = null) =>
            PartEditions.Start(edition, own ?? connect(), Journal);

        IPartProgram first = Start(Edition.First, store), second = Start(Edition.Second), plain = Start(Edition.Plain);
        IPartProgram third = Start(Edition.Third);

        // A unique index cannot be built, and so its views cannot begin, once the plain program has repeated a key.
        foreach (IPartProgram program in new[] { first, second, third })
        {
            await program.QueryAsync(new PartQuery(PartOrder.Number, null, 0), pageSize: 1);
        }

        await RunPhaseAsync(calls, [first, Start(Edition.First), second], followers: [first, second]);
        await RunPhaseAsync(calls, [first, second, plain], followers: [second, plain, third]);
        await RunPhaseAsync(calls / 2, [first, second, third], followers: [third]);
        await RunPhaseAsync(calls / 2, [first, third], followers: [third], beside: third.MigrateAsync);
    }

    private async Task RunPhaseAsync(
        int calls, IPartProgram[] programs, IPartProgram[] followers, Func<Task>? beside = null)
    {
        using var stop = new CancellationTokenSource();
        IPartProgram[] views = [.. followers.SelectMany(static each => Enumerable.Repeat(each, ViewsPerProgram))];
        var shown = new Func<PartHistory, long, bool>?[views.Length];
        Task[] following =
        [
            .. views.Select((program, at) => program.FollowAsync(
                _draws.DrawQuery(program.Edition), state => Volatile.Write(ref shown[at], state), stop.Token)),
        ];
        LeaseId lease = (await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id;
        IEnumerable<Task> callers =
            from program in programs
            from caller in Enumerable.Range(0, CallersPerProgram)
            let draws = new PartDraws(_draws.Below(int.MaxValue), Names)
            select Task.Run(() => CallAsync(program, draws, calls, lease));
        await Task.WhenAll([.. callers, Task.Run(beside ?? (static () => Task.CompletedTask))]);
        await store.RevokeLeaseAsync(lease);

        PartHistory history = await ReadHistoryAsync();
        bool AreCurrent() => Array.TrueForAll(shown, state => state?.Invoke(history, _covered) == true);
        using var patience = new CancellationTokenSource(Patience.Limit);
        while (!AreCurrent() && !following.Any(static view => view.IsCompleted) && !patience.IsCancellationRequested)
        {
            await Task.Delay(10);
        }

        await stop.CancelAsync();
        await Assert.CatchAsync<OperationCanceledException>(() => Task.WhenAll(following));
        Journal.Check(history);
        Assert.That(AreCurrent, $"seed {seed}: a view has stayed behind");
    }

    private static async Task CallAsync(IPartProgram program, PartDraws draws, int calls, LeaseId lease)
    {
        for (int call = 0; call < calls; call++)
        {
            await program.CallAsync(draws, lease);
        }
    }

    private async Task<PartHistory> ReadHistoryAsync()
    {
        long end = (await store.PutAsync($"{PartHistory.Commits}after-{_covered}", "0")).Revision;
        await foreach (WatchBatch batch in store.WatchAsync(KeyRange.Prefix(PartHistory.Root), _covered + 1))
        {
            _changes.AddRange(batch.Changes);
            if (batch.Revision >= end)
            {
                break;
            }
        }

        _covered = end;
        return new PartHistory(_changes);
    }
}
