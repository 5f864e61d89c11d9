using Keelson.Caching;
using Keelson.Embedding.Tests.ScaleOut;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Embedding.Tests.Tool;

/// <summary>Goal: <c>keelson keys</c> deals with what the libraries really write.</summary>
[Category("Slow")]
internal sealed class KeysOfLibrariesTests : KeysFixture
{
    [Test]
    public async Task Import_OfCachesHubsAndThePageKey_TakesOnlyTheProgramsKeys([Values("", "shop/")] string prefix)
    {
        await using var store = KeyValueStore.Open(PathOf("source"), Readable);
        await using HubInstance hub = await HubInstance.StartAsync(store, options => options.Prefix += prefix);
        await hub.Clients.All.SendAsync("Hear", "once");
        using var hybrid = new CacheInstance(store, services =>
            services.Configure<KeelsonCacheOptions>(options => options.Prefix = prefix + options.Prefix));
        await hybrid.Cache.SetAsync("k", "v", tags: ["t"]);
        await using ServiceProvider services = new ServiceCollection()
            .AddSingleton<IKeelsonStore>(store).AddDistributedKeelsonCache($"{prefix}cache/").BuildServiceProvider();
        IDistributedCache cache = services.GetRequiredService<IDistributedCache>();
        await cache.SetStringAsync("stays", "v");
        DistributedCacheEntryOptions sliding = new() { SlidingExpiration = TimeSpan.FromHours(1) };
        await cache.SetStringAsync("slides", "v", sliding);
        await store.PutAsync("keelson/page-key", "secret");
        var leased = new PutOptions { Lease = (await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id };
        string[] own = ["blog/entry/1", "cache/mine", "keelson/page-keys", $"signalr/x/{new string('a', 32)}"];
        foreach (string key in own)
        {
            await store.PutAsync(key, "a value of the program's own, with some length", leased);
        }

        await RunAsync("export", "source", "all.jsonl");
        await RunAsync("import", "target", "all.jsonl");

        Assert.That((await RunAsync("list", "target", "--keys-only")).Split('\n')[..^1], Is.EqualTo(own));
    }

    [Test]
    public async Task List_OfJsonWithEscapes_ShowsTheLetters_AndOtherCommandsKeepTheBytes()
    {
        const string Stored = """{"name":"\u00C9clairage"}""";
        await using (var store = KeyValueStore.Open(PathOf("source")))
        {
            await store.PutAsync("k", Stored);
        }

        Assert.That(await RunAsync("list", "source"), Is.EqualTo("k\t{\"name\":\"Éclairage\"}\n"));
        Assert.That(await RunAsync("watch", "source", "--from", "1"), Does.Contain("Éclairage"));
        await RunAsync("export", "source", "all.txt", "--format", "text");
        await RunAsync("import", "target", "all.txt", "--format", "text");
        Assert.That(await RunAsync("get", "target", "k"), Is.EqualTo($"{Stored}\n"));
    }
}
