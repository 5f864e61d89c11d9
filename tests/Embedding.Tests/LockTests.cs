using Keelson.Embedding.Tests.ScaleOut;
using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Locks and elections over a real store.</summary>
public sealed class LockTests : StoreFixture
{
    private static readonly StoreLockOptions Short = new() { TimeToLive = TimeSpan.FromSeconds(3) };

    [Test]
    public async Task Acquire_ByMany_LetsInOneAtATimeInTheirOrder()
    {
        List<(int Candidate, long Token)> entered = [];
        List<Task> candidates = [];
        StoreLock first = await Store.AcquireLockAsync("job");
        for (int candidate = 0; candidate < 5; candidate++)
        {
            candidates.Add(EnterAsync(candidate, entered));
            await WaitUntilAsync(() => Candidates("job") == candidate + 2);
        }

        Assert.That(entered, Is.Empty);
        await first.DisposeAsync();
        await WithTimeoutAsync(Task.WhenAll(candidates));
        Assert.That(entered.Select(static each => each.Candidate), Is.EqualTo(new[] { 0, 1, 2, 3, 4 }));
        IEnumerable<long> tokens = entered.Select(static each => each.Token);
        Assert.That(tokens, Is.Ordered.And.Unique.And.All.GreaterThan(first.FencingToken.Value));
        Assert.That((Candidates("job"), Store.ListLeases().Count), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task Acquire_ByHundredsInTwoPrograms_OfWhomSomeGiveUp_CostsEachOnlyAFewKeys()
    {
        const int Count = 300;
        UnreliableStore[] programs = [new(Store), new(Store)];
        using var impatience = new CancellationTokenSource();
        List<long> tokens = [];
        async Task WaitAsync(int number)
        {
            await using StoreLock held = await programs[number % 2].AcquireLockAsync(
                "job", cancellationToken: number % 3 == 0 ? impatience.Token : default);
            tokens.Add(held.FencingToken.Value);
            Assert.That(Store.GetLockHolder("job")?.Key, Is.EqualTo(held.Key));
        }

        StoreLock first = await Store.AcquireLockAsync("job");
        Task<Exception?>[] waiters = [.. Enumerable.Range(0, Count).Select(WaitAsync).Select(VirtualThread.CatchAsync)];
        await WaitUntilAsync(() => Candidates("job") == Count + 1);
        await impatience.CancelAsync();
        await WaitUntilAsync(() => Candidates("job") == (Count * 2 / 3) + 1);
        await first.DisposeAsync();

        Exception?[] ends = await WithTimeoutAsync(Task.WhenAll(waiters));
        Assert.That(ends.OfType<Exception>(), Has.All.InstanceOf<OperationCanceledException>());
        Assert.That(tokens, Is.Ordered.And.Count.EqualTo(Count * 2 / 3));
        Assert.That(programs.Select(static each => each.KeysGiven), Has.All.LessThan(Count * 5));
    }

    [Test]
    public async Task TryAcquire_OfATakenLock_IsNullUntilItIsReleased()
    {
        await using (StoreLock held = (await Store.TryAcquireLockAsync("job", new() { Holder = "10.0.0.1" }))!)
        {
            Assert.That(await Store.TryAcquireLockAsync("job"), Is.Null);
            KeyValue holder = Store.GetLockHolder("job")!;
            Assert.That((holder.Value.ToString(), holder.CreateRevision), Is.EqualTo(("10.0.0.1", held.FencingToken)));
            Assert.That(held.Key.ToString(), Is.EqualTo($"job/{holder.Lease.Value:x}"), "as etcd's clients name it");
        }

        Assert.That(Store.GetLockHolder("job"), Is.Null);
        await using StoreLock? next = await Store.TryAcquireLockAsync("job");
        Assert.That(next, Is.Not.Null);
    }

    [Test]
    public async Task Acquire_BesideALockBelowItsName_IsFree()
    {
        await using StoreLock below = await Store.AcquireLockAsync("job/mail");
        await using StoreLock? above = await Store.TryAcquireLockAsync("job");
        Assert.That(above, Is.Not.Null);
    }

    [Test]
    public async Task Acquire_Cancelled_LeavesTheQueue()
    {
        await using StoreLock held = await Store.AcquireLockAsync("job");
        using var timeout = new CancellationTokenSource();
        Task<StoreLock> waiting = Store.AcquireLockAsync("job", cancellationToken: timeout.Token).AsTask();
        await WaitUntilAsync(() => Candidates("job") == 2);
        await timeout.CancelAsync();
        Assert.That(async () => await WithTimeoutAsync(waiting), Throws.InstanceOf<OperationCanceledException>());
        Assert.That((Candidates("job"), held.Lost.IsCancellationRequested), Is.EqualTo((1, false)));
    }

    [Test]
    public async Task Acquire_WhoseLeaseEndsDuringTheWait_QueuesAgain()
    {
        StoreLock held = await Store.AcquireLockAsync("job");
        Task<StoreLock> waiting = Store.AcquireLockAsync("job", Short).AsTask();
        await WaitUntilAsync(() => Candidates("job") == 2);
        KeyValue place = Store.Range(KeyRange.Prefix("job/")).KeyValues.MaxBy(static each => each.CreateRevision)!;
        await Store.RevokeLeaseAsync(place.Lease);
        await WaitUntilAsync(() => Candidates("job") == 2);
        Assert.That(waiting.IsCompleted, Is.False);
        await held.DisposeAsync();
        await using StoreLock next = await WithTimeoutAsync(waiting);
        Assert.That(next.Key, Is.Not.EqualTo(place.Key));
    }

    [Test]
    public async Task Lock_ThatWasLost_TellsItsHolderAndRefusesItsWrites()
    {
        StoreLock held = await Store.AcquireLockAsync("job", Short);
        var write = new Transaction { When = [held.StillHeld], Then = [Operation.Put("result", "1")] };
        Assert.That((await Store.TransactAsync(write)).Succeeded, Is.True);
        await Store.RevokeLeaseAsync(Store.GetLockHolder("job")!.Lease);
        Assert.That((await Store.TransactAsync(write)).Succeeded, Is.False);
        await WaitUntilAsync(() => held.Lost.IsCancellationRequested);
        await held.DisposeAsync();
    }

    [Test]
    public async Task Lock_WhoseDeletionIsCompacted_StillTellsItsHolder()
    {
        await using StoreLock held = await Store.AcquireLockAsync("job");
        await Store.DeleteAsync(KeyRange.All);
        await Store.CompactAsync((await Store.PutAsync("later", "")).Revision);
        await WaitUntilAsync(() => held.Lost.IsCancellationRequested);
    }

    [Test]
    public async Task RunAsLeader_AfterALoss_LeadsAgain()
    {
        int terms = 0;
        await WithTimeoutAsync(Store.RunAsLeaderAsync(
            "mailer",
            async (leadership, cancellation) =>
            {
                if (++terms == 1)
                {
                    await Store.RevokeLeaseAsync(Store.GetLockHolder("mailer")!.Lease, cancellation);
                    await Task.Delay(Timeout.Infinite, cancellation);
                }
            },
            Short));
        Assert.That((terms, Candidates("mailer")), Is.EqualTo((2, 0)));
    }

    [Test]
    public async Task RunAsLeader_CancelledOrFailing_LetsOthersLead()
    {
        using var stop = new CancellationTokenSource();
        Task leading = Store.RunAsLeaderAsync(
            "mailer", static (_, token) => Task.Delay(Timeout.Infinite, token), cancellationToken: stop.Token);
        await WaitUntilAsync(() => Candidates("mailer") == 1);
        Task next = Store.RunAsLeaderAsync("mailer", static (_, _) => throw new InvalidOperationException("broken"));
        await stop.CancelAsync();
        Assert.That(async () => await WithTimeoutAsync(leading), Throws.InstanceOf<OperationCanceledException>());
        Assert.That(async () => await WithTimeoutAsync(next), Throws.InvalidOperationException);
        Assert.That(Candidates("mailer"), Is.Zero);
    }

    [Test]
    public async Task RunAsLeader_WaitingAsTheStoreIsClosed_Ends()
    {
        using var store = KeyValueStore.OpenInMemory();
        await store.AcquireLockAsync("mailer");
        Task next = store.RunAsLeaderAsync("mailer", static (_, _) => Task.CompletedTask);
        await WaitUntilAsync(() => store.Range(KeyRange.Prefix("mailer/")).Count == 2);
        await store.DisposeAsync();
        Assert.That(
            async () => await WithTimeoutAsync(next),
            Throws.TypeOf<StoreException>().With.Message.EqualTo("the store is stopped: it was closed")
                .Or.TypeOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Lock_WhoseLeasesAreRevokedAtRandom_NeverLetsTwoWrite([Values(1, 2, 3)] int seed)
    {
        using var over = new CancellationTokenSource();
        Task saboteur = RevokeSomeAsync(new Random(seed), over.Token);
        int[] written = await WithTimeoutAsync(Task.WhenAll(Enumerable.Range(0, 5).Select(_ => CountAsync(rounds: 8))));
        await over.CancelAsync();
        await saboteur;
        Assert.That(Store.Get("count")?.Value.ToString(), Is.EqualTo($"{written.Sum()}"));
    }

    /// <summary>A store that stops without a cause takes over the state of another member.</summary>
    [TestCase(StoreError.TimedOut)]
    [TestCase(StoreError.Stopped)]
    public void RunAsLeader_WhileTheStoreCannotAnswer_TriesAgain(StoreError refusal) => VirtualThread.Run(async time =>
    {
        int refusals = 0;
        IKeelsonStore store = LeasesOnly.Create(
            static _ => new(true),
            () => throw (++refusals <= 3
                ? new StoreException(refusal)
                : new StoreException(StoreError.Stopped, new IOException("broken"))));
        Exception? end = await VirtualThread.CatchAsync(store.RunAsLeaderAsync(
            "mailer", static (_, _) => Task.CompletedTask, new() { TimeProvider = time }));
        Assert.That((end as StoreException)?.Error, Is.EqualTo(StoreError.Stopped));
        Assert.That((refusals, time.Passed), Is.EqualTo((4, TimeSpan.FromSeconds(3))));
    });

    private static async Task WaitUntilAsync(Func<bool> isSo)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!isSo())
        {
            await Task.Delay(5, timeout.Token);
        }
    }

    private async Task EnterAsync(int candidate, List<(int Candidate, long Token)> entered)
    {
        await using StoreLock held = await Store.AcquireLockAsync("job");
        entered.Add((candidate, held.FencingToken));
        await Task.Yield();
        Assert.That((entered[^1].Candidate, Store.GetLockHolder("job")?.Key), Is.EqualTo((candidate, held.Key)));
    }

    /// <summary>Reads and writes back a number under the lock, without any other protection.</summary>
    /// <returns>How many of the writes took place.</returns>
    private async Task<int> CountAsync(int rounds)
    {
        int written = 0;
        for (int round = 0; round < rounds; round++)
        {
            await using StoreLock held = await Store.AcquireLockAsync("job", Short);
            int count = int.Parse(Store.Get("count")?.Value.ToString() ?? "0", CultureInfo.InvariantCulture);
            await Task.Delay(2);
            TransactionResult result = await Store.TransactAsync(
                new Transaction { When = [held.StillHeld], Then = [Operation.Put("count", $"{count + 1}")] });
            written += result.Succeeded ? 1 : 0;
        }

        return written;
    }

    private async Task RevokeSomeAsync(Random random, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            if (Store.ListLeases() is { Count: > 0 } leases)
            {
                // It may have ended by itself in the meantime.
                await VirtualThread.CatchAsync(
                    Store.RevokeLeaseAsync(leases[random.Next(leases.Count)], CancellationToken.None).AsTask());
            }

            await Task.Delay(random.Next(8), CancellationToken.None);
        }
    }

    private long Candidates(string name) => Store.Range(KeyRange.Prefix($"{name}/")).Count;
}
