using Keelson.Caching;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Bench.Growth;

/// <summary>The caches and the settings of a host.</summary>
internal static class HostSteps
{
    public static async Task RunAsync(Site site, Meter meter)
    {
        IServiceCollection services = new ServiceCollection().AddLogging().AddSingleton(site.Store);
        services.AddDistributedKeelsonCache().AddKeelsonHybridCache();
        await using ServiceProvider provider = services.BuildServiceProvider();
        await UseAsync(provider.GetRequiredService<IDistributedCache>(), meter);
        await UseAsync(provider.GetRequiredService<HybridCache>(), meter);
        await ConfigureAsync(site.Store, meter);
    }

    private static async Task UseAsync(IDistributedCache cache, Meter meter)
    {
        var sliding = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(20) };
        await meter.PerItemAsync("IDistributedCache.SetAsync", () =>
            Meter.TogetherAsync(meter.Numbers, number => cache.SetStringAsync($"{number}", "session", sliding)));
        await meter.PerCallAsync("… GetAsync", number => cache.GetAsync($"{number}"));
        await meter.PerCallAsync("… RemoveAsync", number => cache.RemoveAsync($"{number}"));
    }

    private static async Task UseAsync(HybridCache cache, Meter meter)
    {
        Task FetchAsync(int number) => cache.GetOrCreateAsync(
            $"h/{number}", _ => ValueTask.FromResult(Shipment.Of(number)), tags: [Shipment.SenderOf(number)]).AsTask();

        await meter.PerItemAsync("HybridCache.GetOrCreateAsync", () => Meter.TogetherAsync(meter.Numbers, FetchAsync));
        await meter.PerCallAsync("… that finds it", FetchAsync);
        await meter.PerCallAsync("… after RemoveByTagAsync", async number =>
        {
            await cache.RemoveByTagAsync(Shipment.SenderOf(number));
            await FetchAsync(number);
        });
    }

    private static async Task ConfigureAsync(IKeelsonStore store, Meter meter)
    {
        int count = meter.Size / 10;
        await store.ImportAsync(
            Enumerable.Range(0, count).Select(static each => new KeyValuePair<Bytes, Bytes>($"config/a/{each}", "on")));
        using var settings = new ConfigurationManager();
        await meter.PerItemAsync("AddKeelsonSettings", count, () => Task.Run(() => settings.AddKeelsonSettings(store)));
        await meter.PerCallAsync("a change of one setting", async number =>
        {
            var reloaded = new TaskCompletionSource();
            ((IConfiguration)settings).GetReloadToken().RegisterChangeCallback(_ => reloaded.SetResult(), null);
            await store.PutAsync("config/a/0", $"{number}");
            await reloaded.Task;
        });
    }
}
