using Keelson.Extensions;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Internal;
using Microsoft.Extensions.Options;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>A cache in a store and Microsoft's own in memory, with one clock for both.</summary>
internal sealed class CacheModel : IAsyncDisposable, ISystemClock
{
    private readonly ServiceProvider _provider;

    public CacheModel()
    {
        _provider = new ServiceCollection()
            .AddSingleton<TimeProvider>(Time)
            .AddKeelsonStore(static options => options.InMemory = true)
            .AddDistributedKeelsonCache()
            .BuildServiceProvider();
        Ours = (IBufferDistributedCache)_provider.GetRequiredService<IDistributedCache>();
        Theirs = new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions
        {
            Clock = this,
            // It looks for expired entries on another thread, for which this clock moves too fast.
            ExpirationScanFrequency = TimeSpan.FromDays(1),
        }));
    }

    public VirtualTime Time { get; } = new();

    public IBufferDistributedCache Ours { get; }

    public IDistributedCache Theirs { get; }

    public Store.IKeelsonStore Store => _provider.GetRequiredService<Store.IKeelsonStore>();

    DateTimeOffset ISystemClock.UtcNow => Time.GetUtcNow();

    public ValueTask DisposeAsync() => _provider.DisposeAsync();
}
