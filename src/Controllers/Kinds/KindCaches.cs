using Keelson.Controllers.Loop;

namespace Keelson.Controllers.Kinds;

/// <summary>
/// The caches of many kinds, in the order they were added. Readers see a snapshot: changes are rare, so they are
/// copy-on-write.
/// </summary>
internal sealed class KindCaches
{
    private volatile OrderedDictionary<string, IWatchedCache> _byResource = new(StringComparer.Ordinal);
    private volatile Dictionary<(string Group, string Kind), IWatchedCache> _byKind = [];

    public IReadOnlyCollection<IWatchedCache> All => _byResource.Values;

    public void Add(IWatchedCache cache)
    {
        _byResource = new(_byResource, StringComparer.Ordinal) { [KindKeys.ResourceOf(cache.Kind)] = cache };
        _byKind = new(_byKind) { [(cache.Kind.Group, cache.Kind.Name)] = cache };
    }

    public void Remove(IWatchedCache cache)
    {
        OrderedDictionary<string, IWatchedCache> byResource = new(_byResource, StringComparer.Ordinal);
        byResource.Remove(KindKeys.ResourceOf(cache.Kind));
        Dictionary<(string Group, string Kind), IWatchedCache> byKind = new(_byKind);
        byKind.Remove((cache.Kind.Group, cache.Kind.Name));
        (_byResource, _byKind) = (byResource, byKind);
    }

    /// <param name="resource">As in <see cref="KindKeys"/>.</param>
    public IWatchedCache? Find(string resource) => _byResource.GetValueOrDefault(resource);

    /// <summary>The version does not matter: all versions of a kind are the same objects.</summary>
    public IWatchedCache? Find(string group, string kind) => _byKind.GetValueOrDefault((group, kind));
}
