using System.Buffers;
using Keelson.Embedding.Tests.ScaleOut;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>The cache does what Microsoft's memory cache does, and gives its space back.</summary>
public sealed class CacheTests
{
    private static readonly string[] Keys = ["a", "b", ""];

    // Times are multiples of half a minute, so that a sliding expiration that is late by a tenth makes no difference.
    private static readonly int[] Seconds = [0, 0, 0, 30, 60, 90, 120, 300];

    [Test]
    public async Task Cache_RandomCalls_AnswersAsMicrosofts([Range(1, 20)] int seed)
    {
        await using var both = new CacheModel();
        var random = new Random(seed);
        List<string> calls = [];
        for (int step = 0; step < 200; step++)
        {
            both.Time.Pass(TimeSpan.FromSeconds(random.GetItems(Seconds, 1)[0]));
            string key = random.GetItems(Keys, 1)[0];
            int choice = random.Next(100);
            calls.Add($"{both.Time.Passed.TotalSeconds}: {key} {choice}");
            if (choice < 60)
            {
                Assert.That(Read(both.Ours, key, choice), Is.EqualTo(await both.Theirs.GetAsync(key)), Last(calls));
            }
            else if (choice < 90)
            {
                Write(both, key, choice, random);
            }
            else
            {
                Action<IDistributedCache> call = choice < 95 ? cache => cache.Refresh(key) : cache => cache.Remove(key);
                call(both.Ours);
                call(both.Theirs);
            }
        }
    }

    [Test]
    public async Task Cache_NullArguments_AreRefusedAsByMicrosofts()
    {
        await using var both = new CacheModel();
        Action<IDistributedCache>[] calls =
        [
            static cache => cache.Get(null!), static cache => cache.Refresh(null!), static cache => cache.Remove(null!),
            static cache => cache.Set(null!, [], new()), static cache => cache.Set("a", null!, new()),
            static cache => cache.Set("a", [], null!),
        ];
        foreach (Action<IDistributedCache> call in calls)
        {
            string? theirs = Assert.Throws<ArgumentNullException>(() => call(both.Theirs))!.ParamName;
            Assert.That(() => call(both.Ours), Throws.ArgumentNullException.With.Property("ParamName").EqualTo(theirs));
        }
    }

    [Test]
    public async Task Entries_ThatExpireTogether_ShareALeaseThatEndsSoonAfterThem([Values(10, 600, 86_400)] int seconds)
    {
        await using var both = new CacheModel();
        var soon = new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromSeconds(seconds) };
        await Task.WhenAll(Enumerable.Range(0, 50).Select(each => both.Ours.SetAsync($"{each}", [1], soon)));
        await both.Ours.SetAsync("stays", [1], new());
        IReadOnlyList<KeyValue> entries = both.Store.Range(KeyRange.All).KeyValues;
        long[] leases = [.. entries.Select(static found => found.Lease.Value).Distinct()];
        Assert.That(leases, Has.Length.EqualTo(2).And.Contains(0), "one for all but the entry that stays");
        double ends = both.Store.GetLeaseTimeToLive(leases.Max())!.Value.TotalSeconds;
        Assert.That(ends, Is.InRange(seconds - 5, (seconds * 1.13) + 10));
    }

    [Test]
    public async Task Entry_WhoseSharedLeaseIsGone_GetsAnotherOne()
    {
        await using var both = new CacheModel();
        var options = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(20) };
        await both.Ours.SetAsync("a", [1], options);
        await both.Store.RevokeLeaseAsync(both.Store.ListLeases()[0]);
        Assert.That(await both.Ours.GetAsync("a"), Is.Null);
        await both.Ours.SetAsync("a", [2], options);
        Assert.That(await both.Ours.GetAsync("a"), Is.EqualTo(new byte[] { 2 }));
    }

    [Test]
    public async Task Entry_ReadOften_IsWrittenOnceInATenthOfItsTime()
    {
        await using var both = new CacheModel();
        await both.Ours.SetAsync("a", [1], new() { SlidingExpiration = TimeSpan.FromSeconds(100) });
        for (int second = 0; second < 100; second++)
        {
            both.Time.Pass(TimeSpan.FromSeconds(1));
            Assert.That(await both.Ours.GetAsync("a"), Is.Not.Null);
        }

        Assert.That(both.Store.Get("cache/a")?.Version, Is.InRange(9, 11));
    }

    [Test]
    public void Deadline_ThatCannotBeMoved_FailsARefreshButNoRead()
    {
        using var store = KeyValueStore.OpenInMemory();
        bool isFull = false;
        var time = new VirtualTime();
        using ServiceProvider provider = new ServiceCollection()
            .AddSingleton<TimeProvider>(time)
            .AddSingleton(HookedStore.Create(store, call =>
            {
                if (isFull && call == nameof(IKeelsonStore.GrantLease))
                {
                    throw new StoreException(StoreError.NoSpace);
                }
            }))
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        cache.Set("a", [1], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        time.Pass(TimeSpan.FromMinutes(5));
        isFull = true;
        Assert.That(cache.Get("a"), Is.EqualTo(new byte[] { 1 }));
        Assert.That(() => cache.Refresh("a"), Throws.TypeOf<StoreException>());
        isFull = false;
        cache.Refresh("a");
        Assert.That(store.Get("cache/a")?.Version, Is.EqualTo(2));
    }

    [Test]
    public async Task Writes_InAStoreThatIsShortOfSpace_FailAndLeaveNoEarlierValue()
    {
        using var store = KeyValueStore.OpenInMemory();
        var link = new UnreliableStore(store);
        var time = new VirtualTime();
        await using ServiceProvider provider = new ServiceCollection()
            .AddSingleton<TimeProvider>(time)
            .AddSingleton<IKeelsonStore>(link)
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        await cache.SetAsync("a", "old"u8.ToArray(), new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        link.Space = new StoreSpace(UsedBytes: 700_000, CapacityBytes: 1_000_000);
        time.Pass(TimeSpan.FromMinutes(5));

        Assert.That(await cache.GetStringAsync("a"), Is.EqualTo("old"));
        await Assert.ThrowsAsync<StoreException>(() => cache.RefreshAsync("a"));
        StoreException? refusal = await Assert.ThrowsAsync<StoreException>(() => cache.SetStringAsync("a", "new"));
        Assert.That(refusal!.Error, Is.EqualTo(StoreError.NoSpace));
        Assert.That(refusal.Message, Does.Contain("at most 600000 bytes").And.Contain("raise the quota"));
        Assert.That(await cache.GetAsync("a"), Is.Null);
    }

    // Above its quota, etcd 3.5 refuses every transaction (etcdserver/quota.go: Available).
    [Test]
    public async Task Entries_InAStoreThatRefusesTransactions_CanBeRemoved()
    {
        using var store = KeyValueStore.OpenInMemory();
        bool isFull = false;
        await using ServiceProvider provider = new ServiceCollection()
            .AddSingleton(HookedStore.Create(store, call =>
            {
                if (isFull && call.StartsWith(nameof(IKeelsonStore.Transact), StringComparison.Ordinal))
                {
                    throw new StoreException(StoreError.NoSpace);
                }
            }))
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        await cache.SetStringAsync("a", "1");
        await cache.SetStringAsync("b", "2");
        isFull = true;

        await cache.RemoveAsync("a");
        await Task.Run(() => cache.Remove("b"));

        Assert.That(store.Range(new RangeQuery { Keys = KeyRange.Prefix("cache/") }).Count, Is.Zero);
    }

    // A web server may make such calls on all threads of the pool at once, which then has none for anything else.
    [Test]
    public void SynchronousCalls_AwaitNothing()
    {
        using var store = KeyValueStore.OpenInMemory();
        var time = new VirtualTime();
        using ServiceProvider provider = new ServiceCollection()
            .AddSingleton<TimeProvider>(time)
            .AddSingleton(SynchronousStore.Over(store))
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        cache.Set("a", [1], new() { SlidingExpiration = TimeSpan.FromMinutes(20) });
        time.Pass(TimeSpan.FromMinutes(5));
        Assert.That(cache.Get("a"), Is.EqualTo(new byte[] { 1 }));
        Assert.That(store.Get("cache/a")?.Version, Is.EqualTo(2), "reading it moves its deadline");
        cache.Remove("a");
        Assert.That(store.Get("cache/a"), Is.Null);
    }

    // The other one may need a thread of the pool, and such calls may hold them all.
    [Test]
    public async Task SynchronousCall_DoesNotWaitForTheLeaseOfAnother()
    {
        using var store = KeyValueStore.OpenInMemory();
        var grant = new TaskCompletionSource<LeaseGrant>();
        using ServiceProvider provider = new ServiceCollection()
            .AddSingleton(SynchronousStore.Over(store, grant.Task))
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        var options = new DistributedCacheEntryOptions { AbsoluteExpiration = DateTimeOffset.UtcNow.AddDays(1) };
        Task other = cache.SetAsync("a", [1], options);
        await Task.Run(() => cache.Set("b", [1], options)).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(other.IsCompleted, Is.False);
        grant.SetCanceled();
        Assert.That(() => other, Throws.InstanceOf<OperationCanceledException>());
    }

    /// <summary>Without a majority each of many would wait seconds for those before it, and hold its thread.</summary>
    [Test]
    public void SynchronousCalls_ThatNeedALease_DoNotWaitForEachOther()
    {
        using var store = KeyValueStore.OpenInMemory();
        using var all = new CountdownEvent(4);
        bool meet = true;
        using ServiceProvider provider = new ServiceCollection()
            .AddSingleton(HookedStore.Create(store, call =>
            {
                if (call == nameof(IKeelsonStore.GrantLease))
                {
                    all.Signal();
                    meet &= all.Wait(TimeSpan.FromSeconds(30));
                }
            }))
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        IDistributedCache cache = provider.GetRequiredService<IDistributedCache>();
        var options = new DistributedCacheEntryOptions { AbsoluteExpiration = DateTimeOffset.UtcNow.AddDays(1) };
        Thread[] callers =
        [
            .. Enumerable.Range(0, all.InitialCount).Select(
                each => new Thread(() => cache.Set($"{each}", [1], options))),
        ];
        Array.ForEach(callers, static caller => caller.Start());
        Array.ForEach(callers, static caller => caller.Join());
        Assert.That(meet, Is.True);
        cache.Set("later", [1], options);
        Assert.That(store.ListLeases(), Has.Count.EqualTo(all.InitialCount), "the later one shares a lease");
    }

    private static byte[]? Read(IBufferDistributedCache cache, string key, int choice)
    {
        if (choice % 2 == 0)
        {
            return cache.Get(key);
        }

        var buffer = new ArrayBufferWriter<byte>();
        return cache.TryGet(key, buffer) ? buffer.WrittenSpan.ToArray() : null;
    }

    private static void Write(CacheModel both, string key, int choice, Random random)
    {
        byte[] value = new byte[random.Next(4)];
        random.NextBytes(value);
        var options = new DistributedCacheEntryOptions();
        if (choice % 2 == 0)
        {
            options.SlidingExpiration = TimeSpan.FromSeconds(100);
        }

        if (choice % 3 == 0)
        {
            options.AbsoluteExpirationRelativeToNow = TimeSpan.FromSeconds(150);
        }

        if (choice % 5 == 0)
        {
            options.AbsoluteExpiration = both.Time.GetUtcNow().AddSeconds(random.Next(-1, 10) * 30);
        }

        both.Theirs.Set(key, value, options);
        both.Ours.Set(key, new ReadOnlySequence<byte>(value), options);
    }

    private static string Last(List<string> calls) => string.Join('\n', calls.TakeLast(20));
}
