using System.Buffers;
using System.ComponentModel;
using Keelson.Caching;
using Keelson.Store;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Goal: the contract of HybridCache, as Microsoft's DefaultHybridCache.cs has it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class HybridCacheTests : IDisposable
{
    private readonly KeyValueStore _store = KeyValueStore.OpenInMemory();
    private readonly CacheInstance _one;
    private readonly CacheInstance _other;

    public HybridCacheTests()
    {
        (_one, _other) = (new CacheInstance(_store), new CacheInstance(_store));
    }

    private static IEnumerable<string> BadKeys => ["", " ", "a\nb", new string('k', 1_025), "half \ud83d"];

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
        _store.Dispose();
    }

    [Test]
    public async Task Callers_OfOneKey_ShareAFactory()
    {
        (Task<string> first, TaskCompletionSource<string> value) = await _one.BeginAsync("k");
        Task<string>[] joined = [.. Enumerable.Range(0, 20).Select(_ => _one.GetAsync("k", "second factory"))];
        value.SetResult("first factory");
        Assert.That(await Task.WhenAll([first, .. joined]), Is.All.EqualTo("first factory"));
    }

    [Test]
    public async Task Caller_AfterARemoval_DoesNotJoinTheEarlierFactory()
    {
        (Task<string> first, TaskCompletionSource<string> value) = await _one.BeginAsync("k", "t");
        await _one.Cache.RemoveByTagAsync("t");
        Assert.That(await _one.GetAsync("k", "fresh"), Is.EqualTo("fresh"));
        value.SetResult("stale");
        await first;
        Assert.That((_one.Peek("k"), await _other.GetAsync("k", "unused")), Is.EqualTo(("fresh", "fresh")));
    }

    [Test]
    public async Task Factory_IsCancelled_WhenItsLastCallerIs()
    {
        using CancellationTokenSource first = new(), second = new();
        var given = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        Task firstCall = CallAsync(first.Token);
        CancellationToken token = await given.Task.WaitAsync(Patience.Limit);
        Task secondCall = CallAsync(second.Token);

        await first.CancelAsync();
        await Assert.CatchAsync<OperationCanceledException>(() => firstCall);
        Assert.That(token.IsCancellationRequested, Is.False);
        await second.CancelAsync();
        await Assert.CatchAsync<OperationCanceledException>(() => secondCall);
        Assert.That(token.IsCancellationRequested, Is.True);
        Assert.That(await _one.GetAsync("k", "anew"), Is.EqualTo("anew"));

        Task CallAsync(CancellationToken cancellation) =>
            _one.Cache.GetOrCreateAsync("k", HangAsync, cancellationToken: cancellation).AsTask();

        async ValueTask<string> HangAsync(CancellationToken abandoned)
        {
            given.SetResult(abandoned);
            await Task.Delay(Timeout.Infinite, abandoned);
            return "never";
        }
    }

    [Test]
    public async Task Factory_ThatFails_FailsItsCallersAndNoLaterOne()
    {
        (Task<string> first, TaskCompletionSource<string> value) = await _one.BeginAsync("k");
        Task<string> joined = _one.GetAsync("k", "unused");
        value.SetException(new FormatException());
        await Assert.CatchAsync<FormatException>(() => first);
        await Assert.CatchAsync<FormatException>(() => joined);
        Assert.That(await _one.GetAsync("k", "anew"), Is.EqualTo("anew"));
    }

    [TestCase(None, ExpectedResult = "memory")]
    [TestCase(DisableLocalCacheRead, ExpectedResult = "store")]
    [TestCase(DisableLocalCacheRead | DisableDistributedCacheRead, ExpectedResult = "factory")]
    [TestCase(DisableLocalCacheRead | DisableDistributedCacheRead | DisableUnderlyingData, ExpectedResult = null)]
    public async Task<string?> Flags_OfARead_ChooseItsSource(HybridCacheEntryFlags flags)
    {
        await _one.Cache.SetAsync("k", "store");
        await _one.Cache.SetAsync("k", "memory", new() { Flags = DisableDistributedCacheWrite });
        return await _one.Cache.GetOrCreateAsync(
            "k", static _ => new ValueTask<string>("factory"), new() { Flags = flags });
    }

    [TestCase(None, "v", "v")]
    [TestCase(DisableLocalCacheWrite, null, "v")]
    [TestCase(DisableDistributedCacheWrite, "v", "missing")]
    public async Task Flags_OfAWrite_ChooseItsTargets(HybridCacheEntryFlags flags, string? memory, string stored)
    {
        await _one.Cache.SetAsync("set", "v", new() { Flags = flags });
        await _one.Cache.GetOrCreateAsync("made", static _ => new ValueTask<string>("v"), new() { Flags = flags });
        foreach (string key in (string[])["set", "made"])
        {
            Assert.That((_one.Peek(key), await _other.GetAsync(key, "missing")), Is.EqualTo((memory, stored)), key);
        }
    }

    [Test]
    public async Task Factory_ThatReadsNoCache_ReplacesTheValueEverywhere()
    {
        await _other.GetAsync("k", "old");
        await _one.Cache.GetOrCreateAsync(
            "k",
            static _ => new ValueTask<string>("new"),
            new() { Flags = DisableLocalCacheRead | DisableDistributedCacheRead });
        await Patience.UntilAsync(() => _other.Peek("k") is null);
        Assert.That((_one.Peek("k"), await _other.GetAsync("k", "unused")), Is.EqualTo(("new", "new")));
    }

    [Test]
    public async Task Value_OnlyInMemory_IsRemovedByOthersToo()
    {
        await _one.Cache.SetAsync("k", "v", new() { Flags = DisableDistributedCache }, ["t"]);
        Assert.That(_one.Peek("k"), Is.EqualTo("v"));
        await _other.Cache.RemoveByTagAsync("t");
        await Patience.UntilAsync(() => _one.Peek("k") is null);
    }

    [Test]
    public async Task Copy_Expires_WithItsOwnLifetimeOrWithTheEntry()
    {
        await _one.Cache.SetAsync(
            "k",
            "v",
            new() { Expiration = TimeSpan.FromSeconds(0.9), LocalCacheExpiration = TimeSpan.FromSeconds(0.3) });
        await _other.GetAsync("k", "unused");

        _one.Time.Advance(TimeSpan.FromSeconds(0.3));
        _other.Time.Advance(TimeSpan.FromSeconds(0.8));
        Assert.That((_one.Peek("k"), _other.Peek("k")), Is.EqualTo(((string?)null, "v")));
        Assert.That(await _one.GetAsync("k", "unused"), Is.EqualTo("v"));

        _other.Time.Advance(TimeSpan.FromSeconds(0.1));
        Assert.That(await _other.GetAsync("k", "anew"), Is.EqualTo("anew"));
    }

    [Test]
    public async Task Values_AreShared_OnlyIfNobodyCanChangeThem()
    {
        await _one.Cache.SetAsync("list", new List<int> { 1 });
        await _one.Cache.SetAsync("frozen", new Frozen(1));
        foreach (CacheInstance instance in (CacheInstance[])[_one, _other])
        {
            (await ReadAsync<List<int>>(instance, "list")).Add(2);
            Assert.That(await ReadAsync<List<int>>(instance, "list"), Is.EqualTo([1]));
            Frozen first = await ReadAsync<Frozen>(instance, "frozen");
            Assert.That(await ReadAsync<Frozen>(instance, "frozen"), Is.SameAs(first).And.EqualTo(new Frozen(1)));
        }

        static ValueTask<T> ReadAsync<T>(CacheInstance instance, string key) =>
            instance.Cache.GetOrCreateAsync<T>(key, static _ => throw new InvalidOperationException());
    }

    [Test]
    public async Task Serializer_OfMicrosoftsBuilder_WritesTheEntry()
    {
        using var instance = new CacheInstance(
            _store, static services => services.AddHybridCache().AddSerializer<Frozen, Tally>());
        await instance.Cache.SetAsync("k", new Frozen(3));
        Assert.That(await _other.GetAsync("k", "unused"), Is.EqualTo("|||"));
    }

    [Test]
    public async Task Value_AboveThePayloadLimit_IsReturnedAndReplacesTheOldOneByNothing()
    {
        using var small = new CacheInstance(
            _store, static services => services.AddHybridCache(static options => options.MaximumPayloadBytes = 4));
        await small.Cache.SetAsync("k", "four");
        Assert.That(small.Peek("k"), Is.EqualTo("four"));
        await small.Cache.SetAsync("k", "fives");
        Assert.That(await small.GetAsync("k", "sixsix"), Is.EqualTo("sixsix"));
        Assert.That((small.Peek("k"), await _other.GetAsync("k", "none")), Is.EqualTo(((string?)null, "none")));
        Assert.That(small.Log, Does.Contain("at most 4 bytes, found 5").And.Contain("found 6"));
    }

    [Test]
    public async Task Copies_BeyondTheMemoryCachesSizeLimit_AreNotKept()
    {
        using var small = new CacheInstance(
            _store, static services => services.AddMemoryCache(static options => options.SizeLimit = 100));
        await small.GetAsync("small", "v");
        await small.GetAsync("large", new string('v', 101));
        Assert.That((small.Peek("small"), small.Peek("large")), Is.EqualTo(("v", (string?)null)));
    }

    [Test]
    public async Task Key_ThatIsInvalid_RunsTheFactoryEachTime()
    {
        foreach (string key in BadKeys)
        {
            await _one.Cache.SetAsync(key, "set");
            Assert.That((await _one.GetAsync(key, "1"), await _one.GetAsync(key, "2")), Is.EqualTo(("1", "2")));
            await _one.Cache.RemoveAsync(key);
        }

        Assert.That(_store.Range(KeyRange.All).Count, Is.Zero);
        Assert.That(_one.Log, Does.Contain("expected a key of 1 to 1024 characters"));
    }

    [Test]
    public async Task Tag_ThatIsEmptyOrTheWildcard_IsRefused([Values("", "*")] string tag) =>
        await Assert.CatchAsync<ArgumentException>(() => _one.GetAsync("k", "v", tag));

    [Test]
    public async Task Tag_UsedAgainAfterItsRemoval_RevivesNoEntry()
    {
        await _one.Cache.SetAsync("old", "v", tags: ["t"]);
        await _one.Cache.RemoveByTagAsync("t");
        await _one.Cache.SetAsync("new", "v", tags: ["t"]);
        Assert.That(await _other.GetAsync("old", "gone"), Is.EqualTo("gone"));
        Assert.That(await _other.GetAsync("new", "gone"), Is.EqualTo("v"));
    }

    [Test]
    public async Task Tag_HasTheLeaseOfItsLongestEntry()
    {
        foreach (int hours in (int[])[1, 3, 2])
        {
            await _one.Cache.SetAsync($"{hours}", "v", new() { Expiration = TimeSpan.FromHours(hours) }, ["t"]);
        }

        KeyValue longest = _store.Get("hybrid-cache/entry/3")!;
        Assert.That(_store.Get("hybrid-cache/tag/t")!.Lease, Is.EqualTo(longest.Lease));
        Assert.That(_store.GetLeaseTimeToLive(longest.Lease)!.Value.TotalHours, Is.InRange(2.9, 3.4));
        Assert.That(await _other.GetAsync("1", "gone"), Is.EqualTo("v"));
    }

    [Test]
    public async Task Removals_HoweverMany_LeaveAFixedNumberOfKeysAndSpareOtherFactories()
    {
        (Task<string> call, TaskCompletionSource<string> value) = await _other.BeginAsync("k");
        await _one.Cache.RemoveByTagAsync(Enumerable.Range(0, 10_000).Select(static number => $"tag {number}"));
        Assert.That(_store.Range(KeyRange.All).Count, Is.EqualTo(1_024 + 1), "all fences, and the latest removal");

        value.SetResult("v");
        await call;

        Assert.That((_other.Peek("k"), await _one.GetAsync("k", "unused")), Is.EqualTo(("v", "v")));
    }

    [Test]
    public async Task Entry_AfterItsLeaseWasRevoked_TakesAnother()
    {
        await _one.Cache.SetAsync("k", "old");
        await _store.RevokeLeaseAsync(_store.ListLeases().Single());
        await _one.Cache.SetAsync("k", "new");
        Assert.That(await _other.GetAsync("k", "unused"), Is.EqualTo("new"));
    }

    [Test]
    public async Task Keys_OfAnEntry_AreAsTheFormatSays()
    {
        await _one.Cache.SetAsync("k", "v", tags: ["t"]);
        Assert.That(
            _store.Range(KeyRange.All).KeyValues
                .Select(static each => $"{each.Key,-23}{Convert.ToHexString(each.Value.Span)}".TrimEnd())
                .ToArray(),
            Has.Length.EqualTo(4).And.SubsetOf(FormatPage.Lines));
    }

    [Test]
    public void Staleness_ShorterThanTwoChecks_IsRefused()
    {
        using var instance = new CacheInstance(_store, static services =>
            services.AddKeelsonHybridCache(static options => options.StalenessMax = TimeSpan.FromSeconds(1)));
        Assert.That(() => instance.Cache, Throws.TypeOf<OptionsValidationException>());
    }

    [ImmutableObject(true)]
    private sealed record Frozen(int Number);

    private sealed class Tally : IHybridCacheSerializer<Frozen>
    {
        public Frozen Deserialize(ReadOnlySequence<byte> source) => new((int)source.Length);

        public void Serialize(Frozen value, IBufferWriter<byte> target) =>
            target.Write([.. Enumerable.Repeat((byte)'|', value.Number)]);
    }
}
