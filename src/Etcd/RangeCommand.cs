using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>A request to read a range of keys.</summary>
public sealed record RangeCommand(KeyBounds Keys)
{
    /// <summary>The maximum number of keys to return; 0 for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>
    /// A reply in key order ends with the key that makes it reach this size, as if by <see cref="Limit"/>; 0 for no
    /// limit. etcd ignores it: there the client lowers <see cref="Limit"/> until a reply has at most 16 MiB.
    /// </summary>
    public long BytesMax { get; init; }

    /// <summary>The revision to read; 0 for the current one.</summary>
    public Revision Revision { get; init; }

    /// <summary>Allows the server to answer from its local state, which may be stale.</summary>
    public bool Serializable { get; init; }

    public bool KeysOnly { get; init; }

    public bool CountOnly { get; init; }

    public RangeRequest.Types.SortOrder SortOrder { get; init; }

    public RangeRequest.Types.SortTarget SortTarget { get; init; }

    /// <summary>Leaves out keys that were created later; 0 for no limit.</summary>
    public Revision CreateRevisionMax { get; init; }
}
