using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>An item whose entries are not those of its value, because it was written without the index.</summary>
/// <param name="Name">Its key without the collection's prefix.</param>
/// <param name="Modified">Its last change; 0 if it was deleted.</param>
/// <param name="Receipt">Null if it has no entries.</param>
/// <param name="Keys">The keys that it should have in the index.</param>
internal sealed record StaleItem(Bytes Name, Revision Modified, LeaseId Lease, KeyValue? Receipt, Bytes[] Keys)
{
    /// <summary>A revision before the change that made it stale.</summary>
    public Revision Before { get; init; }

    /// <summary>A receipt is only written on the condition that its item is as it was read.</summary>
    public static bool IsSettled(KeyValue? item, KeyValue? receipt) =>
        item is null ? receipt is null : receipt is not null && receipt.ModRevision >= item.ModRevision;

    public static Bytes[] KeysIn(KeyValue? receipt) => receipt is null ? [] : IndexKeys.Split(receipt.Value);
}
