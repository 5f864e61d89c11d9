using Keelson.Store;
using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Goal: a cache that gives way to a filling store serves no stale value, then or afterwards.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class CachePauseTests : IDisposable
{
    private static readonly StoreSpace NoRoomForEntries = new(700_000, 1_000_000);
    private static readonly StoreSpace NoRoomAtAll = new(900_000, 1_000_000);

    private readonly KeyValueStore _store = KeyValueStore.OpenInMemory();

    public void Dispose() => _store.Dispose();

    [TestCase(1_000, 600, 800)]
    [TestCase(100L << 30, 98L << 30, 99L << 30)]
    public void Limits_OfAStore_LeaveAShareOrAFixedSize(long capacity, long entriesMax, long messagesMax)
    {
        foreach (var (use, limit) in new[] { (SpaceUse.Entries, entriesMax), (SpaceUse.Messages, messagesMax) })
        {
            Assert.That(new StoreSpace(limit, capacity).FindShortage(use, 0), Is.Null);
            Assert.That(new StoreSpace(limit, capacity).FindShortage(use, 1), Does.Contain($"at most {limit} bytes"));
        }
    }

    [Test]
    public async Task Value_WithoutRoomForEntries_StaysInMemoryUntilItIsReplaced([Values] bool isSet)
    {
        using CacheInstance one = new(_store), other = new(_store);
        await other.GetAsync("stored", "old");
        one.Link.Space = NoRoomForEntries;
        await one.GetAsync("k", "made");
        Assert.That((one.Peek("k"), _store.Get("hybrid-cache/entry/k")), Is.EqualTo(("made", (KeyValue?)null)));

        HybridCacheEntryOptions replacing = new()
        {
            Flags = HybridCacheEntryFlags.DisableLocalCacheRead | HybridCacheEntryFlags.DisableDistributedCacheRead,
        };
        await (isSet
            ? one.Cache.SetAsync("stored", "new").AsTask()
            : one.Cache.GetOrCreateAsync("stored", static _ => new ValueTask<string>("new"), replacing).AsTask());

        await Patience.UntilAsync(() => other.Peek("stored") is null);
        Assert.That(await other.GetAsync("stored", "made"), Is.EqualTo("made"));
    }

    [Test]
    public async Task Factory_ThatRunsDuringAnUnannouncedRemoval_KeepsItsValueNowhere([Values] bool knowsOfPause)
    {
        using CacheInstance full = new(_store), other = new(_store);
        full.Link.Space = NoRoomAtAll;
        await other.GetAsync("bystander", "old");
        other.Link.HoldsWatches = !knowsOfPause;
        await full.Cache.RemoveAsync("bystander");
        await Patience.UntilAsync(() => !knowsOfPause || other.Peek("bystander") is null);
        (Task<string> call, TaskCompletionSource<string> value) = await other.BeginAsync("k");
        await full.Cache.RemoveAsync("k");
        int offers = other.Link.Transactions;

        value.SetResult("stale");
        await Patience.UntilAsync(() => knowsOfPause || other.Link.Transactions > offers);
        other.Link.HoldsWatches = false;

        await call;
        Assert.That(other.Peek("k"), Is.Null);
        Assert.That(_store.Get("hybrid-cache/entry/k"), Is.Null);
    }

    [Test]
    public async Task Pause_FoundAtTheStart_EndsWhenThereIsRoom()
    {
        using CacheInstance full = new(_store), later = new(_store);
        full.Link.Space = NoRoomAtAll;
        await full.Cache.RemoveAsync("k");
        (Task<string> call, TaskCompletionSource<string> value) = await later.BeginAsync("k");
        await full.Cache.RemoveAsync("k");

        await later.PassTimeUntilAsync(() => _store.Get("hybrid-cache/removal")!.Value == "t*");
        value.SetResult("stale");
        await call;

        Assert.That(later.Peek("k"), Is.Null);
        using var timeout = new CancellationTokenSource(Patience.Limit);
        while (later.Peek("k") is null)
        {
            timeout.Token.ThrowIfCancellationRequested();
            Assert.That(await later.GetAsync("k", "made"), Is.EqualTo("made"));
        }
    }

    [Test]
    public async Task Entry_ThatAnEarlierReleaseWritesDuringAPause_IsRemovedWithAnAnnouncement()
    {
        using CacheInstance full = new(_store);
        full.Link.Space = NoRoomAtAll;
        await full.Cache.RemoveAsync("k");
        await _store.PutAsync("hybrid-cache/entry/k", "");

        await full.Cache.RemoveAsync("k");

        Assert.That(_store.Get("hybrid-cache/entry/k"), Is.Null);
        Assert.That(_store.Get("hybrid-cache/removal")!.Version, Is.EqualTo(2));
    }
}
