using System.Buffers;
using System.Text;
using Microsoft.Extensions.Caching.Hybrid;

namespace Keelson.Caching;

/// <summary>
/// A call's key, tags and options, completed and checked as in Microsoft's DefaultHybridCache.cs and TagSet.cs.
/// </summary>
internal sealed class CacheRequest
{
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(5);

    /// <summary>A store refuses leases that are longer than 285 years.</summary>
    private static readonly TimeSpan LifetimeMax = TimeSpan.FromDays(100 * 365);

    /// <exception cref="ArgumentException">A tag is empty, or is the wildcard.</exception>
    public CacheRequest(
        string key, IEnumerable<string>? tags, HybridCacheEntryOptions? options, HybridCacheOptions defaults)
    {
        Key = key;
        Tags = tags is null ? [] : [.. tags.Distinct()];
        if (Tags.Any(static tag => string.IsNullOrWhiteSpace(tag) || tag == CacheSubject.Everything.Name))
        {
            throw new ArgumentException(
                "expected tags with names, found an empty one or *, which every entry has: leave it out", nameof(tags));
        }

        Flags = FlagsOf(options, defaults);
        Lifetime = Shorter(
            options?.Expiration ?? defaults.DefaultEntryOptions?.Expiration ?? DefaultLifetime, LifetimeMax);
        LocalLifetime = Shorter(
            LocalLifetimeOf(options) ?? LocalLifetimeOf(defaults.DefaultEntryOptions) ?? DefaultLifetime, LifetimeMax);
        IsCacheable = IsKey(key, defaults) && Tags.All(IsTag);
    }

    public string Key { get; }

    public string[] Tags { get; }

    public HybridCacheEntryFlags Flags { get; }

    /// <summary>How long the entry stays in the store.</summary>
    public TimeSpan Lifetime { get; }

    /// <summary>How long a copy stays in memory.</summary>
    public TimeSpan LocalLifetime { get; }

    public bool IsCacheable { get; }

    public static HybridCacheEntryFlags FlagsOf(HybridCacheEntryOptions? options, HybridCacheOptions defaults) =>
        options?.Flags ?? defaults.DefaultEntryOptions?.Flags ?? HybridCacheEntryFlags.None;

    public static bool IsKey(string key, HybridCacheOptions defaults) =>
        !string.IsNullOrWhiteSpace(key) && key.Length <= defaults.MaximumKeyLength
        && !key.AsSpan().ContainsAnyInRange('\0', '\u001f') && IsWholeText(key);

    public static bool IsTag(string tag) => !string.IsNullOrWhiteSpace(tag) && IsWholeText(tag);

    public static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    public bool Has(HybridCacheEntryFlags flags) => (Flags & flags) == flags;

    /// <summary>Half of a surrogate pair has no UTF-8, so other instances could not be told of such a text.</summary>
    private static bool IsWholeText(string text)
    {
        for (ReadOnlySpan<char> rest = text; !rest.IsEmpty;)
        {
            if (Rune.DecodeFromUtf16(rest, out _, out int length) != OperationStatus.Done)
            {
                return false;
            }

            rest = rest[length..];
        }

        return true;
    }

    private static TimeSpan? LocalLifetimeOf(HybridCacheEntryOptions? options) =>
        options is { LocalCacheExpiration: { } local, Expiration: { } overall }
            ? Shorter(local, overall)
            : options?.LocalCacheExpiration ?? options?.Expiration;
}
