using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>
/// The last changes, for clients that ask for what happened after an index. Every index has exactly one event.
/// </summary>
internal static class V2EventLog
{
    /// <summary>etcd 3.5, v2store/store.go: newWatchHub(1000).</summary>
    public const int EventsMax = 1000;

    /// <summary>The index of the oldest event that is kept.</summary>
    public static long FirstOf(TreeHead head) => Math.Max(1, head.Index - EventsMax + 1);

    /// <summary>The event of an index that is kept.</summary>
    public static V2Event Read(ISettings settings, V2Tree tree, long index)
    {
        byte[]? stored = settings.Find(TreeSettings.Of(TreeSettings.Events, index));
        Invariant.Require(stored is not null);
        return StoredEvent.Read(stored).ToEvent(tree) with { TreeIndex = tree.Head.Index };
    }
}
