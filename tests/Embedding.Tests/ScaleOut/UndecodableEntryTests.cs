using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;
using Microsoft.Extensions.Caching.Distributed;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Goal: an entry that a cache cannot decode is a miss, and is replaced.</summary>
public sealed class UndecodableEntryTests
{
    [Test]
    public async Task HybridEntry_OfAnotherType_IsAMiss()
    {
        await using var store = KeyValueStore.OpenInMemory();
        using CacheInstance old = new(store), one = new(store), other = new(store);
        await old.Cache.SetAsync("shared", "no JSON");
        await old.Cache.SetAsync("copied", new Dictionary<string, int> { ["a"] = 1 });

        Assert.That(await one.Cache.GetOrCreateAsync("shared", static _ => new ValueTask<int>(7)), Is.EqualTo(7));
        Assert.That(await one.Cache.GetOrCreateAsync("copied", _ => new ValueTask<int[]>([7])), Is.EqualTo([7]));

        Assert.That(await other.Cache.GetOrCreateAsync("copied", _ => new ValueTask<int[]>([8])), Is.EqualTo([7]));
        Assert.That(one.Log, Does.Contain("counts as missing"));
    }

    [TestCase("FF")]
    [TestCase("08FFFFFFFFFFFFFFFF7F1A0176")]
    public async Task HybridEntry_OfGarbage_IsAMiss(string bytes)
    {
        await using var store = KeyValueStore.OpenInMemory();
        using CacheInstance one = new(store);
        await store.PutAsync("hybrid-cache/entry/k", Convert.FromHexString(bytes));
        Assert.That(await one.GetAsync("k", "made"), Is.EqualTo("made"));
    }

    [Test]
    public async Task DistributedEntry_OfGarbage_IsAMiss(
        [Values("", "short", "text that is longer than an expiry")] string text)
    {
        await using var both = new CacheModel();
        await both.Store.PutAsync("cache/k", text);

        await both.Ours.RefreshAsync("k");

        Assert.That(await both.Ours.GetStringAsync("k"), Is.Null);
    }
}
