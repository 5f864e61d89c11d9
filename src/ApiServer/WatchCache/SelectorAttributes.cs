namespace Keelson.ApiServer.WatchCache;

/// <summary>What selectors need to know of an object.</summary>
/// <param name="Key">The object's key in the store.</param>
/// <param name="Revision">The revision of the object's last change.</param>
/// <param name="Labels">Objects with equal labels share them.</param>
/// <param name="Fields">Values of the kind's selectable fields, in their order.</param>
internal sealed record SelectorAttributes(string Key, Revision Revision, LabelSet Labels, string[] Fields)
{
    /// <summary>The size of the stored object.</summary>
    public int Bytes { get; init; }

    /// <summary>The object cannot be decoded, so its labels and fields are unknown.</summary>
    public bool IsUnreadable { get; init; }

    public string Name => Key[(Key.LastIndexOf('/') + 1)..];

    /// <summary>Empty for a cluster-scoped object.</summary>
    public string Namespace
    {
        get
        {
            int end = Key.LastIndexOf('/');
            int start = Key.LastIndexOf('/', end - 1) + 1;
            return Key[start..end];
        }
    }
}
