namespace Keelson.EtcdServer.Takeover;

/// <summary>A position in etcd's log. The log that ends later contains all committed entries of the other.</summary>
internal readonly record struct EtcdPosition(ulong Term, ulong Index)
{
    /// <summary>Raft, section 5.4.1.</summary>
    public bool IsAfter(EtcdPosition other) => Term != other.Term ? Term > other.Term : Index > other.Index;
}
