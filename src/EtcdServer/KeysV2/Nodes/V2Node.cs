namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>A node as clients see it.</summary>
/// <param name="Path">Its path; the root's is not shown.</param>
internal sealed record V2Node(string Path)
{
    /// <summary>Null for a directory, and for a file that was deleted.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    public bool IsDirectory { get; init; }

    /// <summary>In nanoseconds since 1970; 0 when the node never expires.</summary>
    public long Expiration { get; init; }

    /// <summary>The seconds that were left.</summary>
    public long Ttl { get; init; }

    public long Modified { get; init; }

    public long Created { get; init; }

    /// <summary>A directory's children; read lazily while the response is written.</summary>
    public IEnumerable<V2Node>? Nodes { get; init; }
}
