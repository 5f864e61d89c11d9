namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The response to a request that succeeded, and what waiters for a change receive.</summary>
/// <param name="Node">The node afterwards; of a deleted one only its key and indexes.</param>
internal sealed record V2Event(V2Action Action, V2Node Node)
{
    /// <summary>The node before; null when there was none.</summary>
    public V2Node? Previous { get; init; }

    /// <summary>Only the TTL was renewed, so waiters are not notified.</summary>
    public bool IsRefresh { get; init; }

    /// <summary>The index of the tree when the request was answered.</summary>
    public long TreeIndex { get; init; }

    /// <summary>The event's position in the sequence of changes.</summary>
    public long Index => Node.Modified;

    /// <summary>Answered with 201 instead of 200.</summary>
    public bool HasCreated =>
        Action == V2Action.Create || (Action == V2Action.Set && Previous is null);

    public bool HasRemoved => Action is V2Action.Delete or V2Action.CompareAndDelete or V2Action.Expire;
}
