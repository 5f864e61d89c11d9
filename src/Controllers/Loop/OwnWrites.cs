using System.Collections.Concurrent;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>
/// What was written last for each key. A controller must not plan before its caches show it: it would do the same
/// again, and start pods twice.
/// </summary>
internal sealed class OwnWrites(Watches caches)
{
    /// <summary>The connection broke before the response came.</summary>
    public const long UnknownVersion = -1;

    private readonly ConcurrentDictionary<ObjectKey, (Write Write, long Version)[]> _byKey = new();

    /// <param name="key">The key whose plan made the writes.</param>
    /// <param name="written">Successful writes, with the versions that they made.</param>
    public void Record(ObjectKey key, IReadOnlyCollection<(Write Write, long Version)> written)
    {
        if (written.Count > 0)
        {
            _byKey[key] = [.. written];
        }
    }

    /// <summary>Each write is checked against the cache of its own kind only: other caches may get no event.</summary>
    public bool HaveArrived(ObjectKey key)
    {
        if (!_byKey.TryGetValue(key, out (Write Write, long Version)[]? written))
        {
            return true;
        }

        bool haveArrived = written.All(entry => HasArrived(entry.Write, entry.Version));
        if (haveArrived)
        {
            _byKey.TryRemove(key, out _);
        }

        return haveArrived;
    }

    /// <summary>Finds the resource versions that the caches must reach after a broken connection.</summary>
    /// <param name="key">The key whose plan made the writes.</param>
    /// <param name="readVersion">Asks the server for its newest version, which has the write if it was stored.</param>
    public async Task SettleAsync(ObjectKey key, Func<Write, Task<long>> readVersion)
    {
        if (!_byKey.TryGetValue(key, out (Write Write, long Version)[]? written))
        {
            return;
        }

        for (int index = 0; index < written.Length; index++)
        {
            (Write write, long version) = written[index];
            bool isUnknown = version == UnknownVersion && CacheOf(write) is not null;
            written[index] = (write, isUnknown ? await readVersion(write) : version);
        }
    }

    private bool HasArrived(Write write, long version) =>
        CacheOf(write) is not { } cache
        || (version > 0 ? cache.HasReached(version) : IsDeleted(write.Target, cache));

    /// <summary>Null if there is none to wait for: that of an aggregated API that is down gets no events.</summary>
    private IWatchedCache? CacheOf(Write write) =>
        caches.Kinds.IsStale(write.Target.Kind) ? null : caches.Find(write.Target.Kind);

    /// <summary>
    /// The object is gone, or at least being deleted. Servers do not return the resource version of a deletion.
    /// </summary>
    private static bool IsDeleted(KubernetesObject value, IWatchedCache cache) =>
        cache.Find(value.Metadata.Namespace, value.Metadata.Name) is not { } known
        || known.Metadata.Uid != value.Metadata.Uid || known.Metadata.DeletionTimestamp is not null;
}
