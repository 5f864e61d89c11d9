using Keelson.Base.Identity;
using Keelson.Store;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace Keelson.Caching;

/// <summary>
/// A cache in memory and in a store, in which the store's revisions decide whether a value or a removal came first
/// (docs/decisions/0044-order-caches-and-messages-by-revisions.md). This part has the calls that change it.
/// </summary>
internal sealed partial class StoreHybridCache : HybridCache, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly CacheContext _context;
    private readonly HybridCacheOptions _defaults;
    private readonly CacheSerializers _serializers;
    private readonly LocalCopies _copies;
    private readonly SharedEntries _entries;
    private readonly RemovalFeed _feed;
    private readonly CacheRemovals _removals;
    private readonly SharedLoads _loads;

    public StoreHybridCache(IServiceProvider services)
    {
        _context = new CacheContext(
            services.GetRequiredService<IKeelsonStore>(),
            services.GetRequiredService<IOptions<KeelsonCacheOptions>>().Value,
            services.GetRequiredService<TimeProvider>(),
            services.GetService<ILoggerFactory>()?.CreateLogger("Keelson.Caching") ?? NullLogger.Instance,
            _stopping.Token);
        _defaults = services.GetRequiredService<IOptions<HybridCacheOptions>>().Value;
        _serializers = new CacheSerializers(services);
        _copies = new LocalCopies(services.GetRequiredService<IMemoryCache>(), _context.Time);
        _entries = new SharedEntries(_context);
        _feed = new RemovalFeed(_context, _entries, _copies);
        _removals = new CacheRemovals(_context, _entries, _copies);
        _loads = new SharedLoads(_context, _copies, _feed);
    }

    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        var request = new CacheRequest(key, tags, options, _defaults);
        byte[] bytes = _serializers.Serialize(value);
        bool isKept = IsCacheable(request) && Fits(bytes) && request.Lifetime > TimeSpan.Zero;
        bool isLocal = request.Has(DisableDistributedCacheWrite);
        if (isLocal)
        {
            _copies.Remove(CacheSubject.OfKey(key));
        }
        else if (!isKept)
        {
            // The earlier value must not stay in place of one that cannot be cached.
            await RemoveAsync(key, cancellationToken);
        }

        if (!isKept)
        {
            return;
        }

        await StartAsync();
        LocalCopy copy = _copies.Reserve(request);
        try
        {
            if (!isLocal && !await TryOverwriteAsync(copy, ToEntry(request, bytes), cancellationToken))
            {
                await RemoveAsync(key, cancellationToken);
                return;
            }

            Keep(request, copy, CachedValue<T>.Of(value, bytes, _serializers.Of<T>()), bytes.Length);
        }
        finally
        {
            _copies.Release(copy);
        }
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        RemoveAsync([key], cancellationToken);

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        RemoveByTagAsync([tag], cancellationToken);

    public override ValueTask RemoveAsync(IEnumerable<string>? keys, CancellationToken cancellationToken = default) =>
        _removals.RemoveAsync(
            [.. (keys ?? []).Where(key => CacheRequest.IsKey(key, _defaults)).Select(CacheSubject.OfKey)],
            cancellationToken);

    public override ValueTask RemoveByTagAsync(
        IEnumerable<string>? tags, CancellationToken cancellationToken = default) =>
        _removals.RemoveAsync(
            [.. (tags ?? []).Where(CacheRequest.IsTag).Select(CacheSubject.OfTag)], cancellationToken);

    public void Dispose() => _stopping.Cancel();

    /// <summary>The feed begins by emptying the memory, so nothing is worth keeping before that.</summary>
    private Task StartAsync() => _feed.StartAsync().WaitAsync(_context.Stopping);

    /// <returns>False if the store has no room for the entry.</returns>
    private async Task<bool> TryOverwriteAsync(LocalCopy copy, SharedEntry entry, CancellationToken cancellation)
    {
        try
        {
            if (await _entries.OverwriteAsync(copy.Key, entry, cancellation) is not { } written)
            {
                return false;
            }

            NoteOverwrite(copy, written);
            return true;
        }
        catch
        {
            _removals.Owe(CacheSubject.OfKey(copy.Key));
            throw;
        }
    }

    /// <summary>This instance does not wait for its watch to learn of its own write.</summary>
    private void NoteOverwrite(LocalCopy copy, Revision written)
    {
        _copies.Date(copy, written);
        _copies.Remove(CacheSubject.OfKey(copy.Key), written);
    }

    private SharedEntry ToEntry(CacheRequest request, byte[] bytes) =>
        new(_context.Now + (long)request.Lifetime.TotalMilliseconds, request.Tags, bytes);

    /// <param name="remaining">For a value from the store, how long it lives there.</param>
    private void Keep(CacheRequest request, LocalCopy copy, object value, int size, TimeSpan? remaining = null)
    {
        if (!request.Has(DisableLocalCacheWrite))
        {
            TimeSpan lifetime = CacheRequest.Shorter(request.LocalLifetime, remaining ?? TimeSpan.MaxValue);
            _copies.Keep(copy, value, size, lifetime);
        }
    }

    private bool IsCacheable(CacheRequest request)
    {
        if (!request.IsCacheable)
        {
            _context.Logger.KeyRefused(_defaults.MaximumKeyLength);
        }

        return request.IsCacheable;
    }

    private bool Fits(byte[] bytes)
    {
        if (bytes.Length > _defaults.MaximumPayloadBytes)
        {
            _context.Logger.ValueTooLarge(_defaults.MaximumPayloadBytes, bytes.Length);
            return false;
        }

        return true;
    }
}
