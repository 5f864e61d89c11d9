using Keelson.Client.Caches;

namespace Keelson.Controllers.Loop;

/// <inheritdoc/>
internal sealed class WatchedCache<T>(KindDescription kind, SharedInformer<T> informer) : IWatchedCache
    where T : KubernetesObject
{
    private const string UidIndex = "uid";

    public KindDescription Kind => kind;

    public KubernetesObject? Find(string ns, string name) => informer.Lister.Find(ns, name);

    public IReadOnlyList<KubernetesObject> ByUid(string uid)
    {
        informer.AddIndex(UidIndex, UidOf);
        return ByIndex(UidIndex, uid);
    }

    public IReadOnlyList<KubernetesObject> List(string ns) => informer.Lister.List(ns);

    public IReadOnlyList<KubernetesObject> ByIndex(string index, string value) =>
        informer.Lister.ByIndex(index, value);

    public bool HasReached(long version) => informer.ReachedVersion >= version;

    private static IEnumerable<string> UidOf(T value) => [value.Metadata.Uid];
}
