using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>What to read: the keys, the revision and the limit.</summary>
public sealed record RangeQuery
{
    /// <summary>The keys. Text alone is one key; <see cref="KeyRange.Prefix"/> names all that begin with it.</summary>
    public required KeyRange Keys { get; init; }

    /// <summary>
    /// The revision to read; null for the current one. Revisions before the compact revision are refused.
    /// </summary>
    public Revision? Revision { get; init; }

    /// <summary>The maximum number of keys; 0 for all.</summary>
    public int Limit { get; init; }

    /// <summary>
    /// Whether to begin with the last key. That costs Keelson the same as the other way; etcd reads the whole range.
    /// </summary>
    public bool IsDescending { get; init; }

    /// <summary>Whether to leave out the values, which are then not read from disk.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>
    /// Whether to return only the count. This takes O(log n) at the current revision, and may need a walk at an older
    /// one.
    /// </summary>
    public bool CountOnly { get; init; }

    /// <summary>All of some keys, at the current revision.</summary>
    public static implicit operator RangeQuery(KeyRange keys) => FromKeyRange(keys);

    /// <summary>All of some keys, for languages without conversions.</summary>
    public static RangeQuery FromKeyRange(KeyRange keys) => new() { Keys = keys };
}
