using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Caching;

/// <summary>How the instances share their cache. Sizes and lifetimes are in <see cref="HybridCacheOptions"/>.</summary>
public sealed class KeelsonCacheOptions
{
    /// <summary>What the cache's keys in the store begin with. Instances with the same prefix share a cache.</summary>
    public string Prefix { get; set; } = "hybrid-cache/";

    /// <summary>
    /// How long an instance serves from its memory without proof that it knows of all removals; at least two seconds.
    /// After that, each call runs its factory until the store is back.
    /// </summary>
    public TimeSpan StalenessMax { get; set; } = TimeSpan.FromSeconds(5);
}
