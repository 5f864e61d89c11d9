namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>A request for /v2/keys, whose parameters were checked.</summary>
/// <param name="Path">The clean path of the node.</param>
internal sealed record V2Request(V2Method Method, string Path)
{
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>Null means that the node never expires, even if it had a TTL.</summary>
    public ulong? TtlSeconds { get; init; }

    /// <summary>Create a directory, or delete an empty one.</summary>
    public bool IsDirectory { get; init; }

    public bool IsRecursive { get; init; }

    /// <summary>Renew the TTL, keep the value, and notify no waiters.</summary>
    public bool IsRefresh { get; init; }

    /// <summary>Null: whether or not the node exists.</summary>
    public bool? PreviousExists { get; init; }

    /// <summary>Empty: whatever the value is.</summary>
    public ReadOnlyMemory<byte> PreviousValue { get; init; }

    /// <summary>0: whatever the index is.</summary>
    public ulong PreviousIndex { get; init; }

    /// <summary>A linearizable read instead of a local one.</summary>
    public bool IsQuorum { get; init; }

    public bool IsWait { get; init; }

    /// <summary>The first event that is of interest; 0 for the next one.</summary>
    public ulong WaitIndex { get; init; }

    /// <summary>Go on after the first event.</summary>
    public bool IsStream { get; init; }

    /// <summary>Leave the nodes out of the response to a write.</summary>
    public bool HidesValue { get; init; }

    public bool IsCompared => PreviousIndex > 0 || !PreviousValue.IsEmpty;
}
