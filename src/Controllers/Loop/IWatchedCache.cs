namespace Keelson.Controllers.Loop;

/// <summary>The cache of a kind, for those who know the kind only at run time.</summary>
internal interface IWatchedCache
{
    KindDescription Kind { get; }

    KubernetesObject? Find(string ns, string name);

    /// <summary>The first call builds an index, which most kinds never need.</summary>
    IReadOnlyList<KubernetesObject> ByUid(string uid);

    /// <param name="ns">Empty for all namespaces.</param>
    IReadOnlyList<KubernetesObject> List(string ns);

    IReadOnlyList<KubernetesObject> ByIndex(string index, string value);

    /// <summary>Whether the cache includes the write that produced this resource version.</summary>
    bool HasReached(long version);
}
