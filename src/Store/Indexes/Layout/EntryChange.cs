using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>Decides which entries of one item are put and deleted, and what its receipt says afterwards.</summary>
/// <param name="Name">The item's key without the collection's prefix.</param>
/// <param name="Wanted">Its keys in the indexes that this program declares; null if the item does not exist.</param>
/// <param name="Lease">The item's. Its entries get it too, so that they end with it.</param>
internal sealed record EntryChange(Bytes Name, Receipt Before, ReceiptPart[]? Wanted, LeaseId Lease)
{
    /// <summary>
    /// Whether the item gets a new value, for which the parts of other programs' indexes may be wrong.
    /// </summary>
    public bool ChangesItem { get; init; }

    /// <summary>The caller adds the conditions on the item and on the catalog.</summary>
    /// <param name="seen">The revision at which the receipt was read.</param>
    public void AddTo(GuardedWrite write, IndexLayout layout, IndexCatalog catalog, Revision seen)
    {
        Bytes receipt = layout.ReceiptOf(Name);
        if (Before.Outdated is { } modified)
        {
            // Only such a receipt can be deleted while its item stays as it is.
            write.RequireUnchanged(receipt, modified);
        }
        else
        {
            write.RequireQuiet(receipt, seen);
        }

        PutOptions? options = Lease.Value == 0 ? null : new PutOptions { Lease = Lease };
        var after = new List<ReceiptPart>(catalog.Indexes.Count);
        for (int at = 0; at < catalog.Indexes.Count; at++)
        {
            int index = catalog.Indexes[at].Number;
            ReceiptPart before = Before.Of(index);
            ReceiptPart part = Choose(before);
            Bytes[] kept = Before.Lease == Lease ? before.Keys : [];
            Bytes entries = layout.EntriesOf(index);
            foreach (Bytes key in Except(before.Keys, part.Keys))
            {
                write.Add(Operation.Delete(KeyRange.Single(EntryOf(entries, key))));
            }

            Bytes[] added = Except(part.Keys, kept);
            foreach (Bytes key in added)
            {
                write.Add(Operation.Put(EntryOf(entries, key), default, options));
            }

            if (added.Contains(IndexKeys.Unplaced))
            {
                write.Touch(layout.UnplacedOf(index));
            }

            if (ChangesItem && Wanted is not null && !part.IsCurrent)
            {
                write.Touch(layout.BypassOf(index));
            }

            if (part.IsCurrent || part.Keys.Length > 0)
            {
                after.Add(part);
            }
        }

        if (after.Count > 0)
        {
            write.Add(Operation.Put(receipt, Receipt.Encode(after), options));
        }
        else if (Before.Parts.Length > 0)
        {
            write.Add(Operation.Delete(KeyRange.Single(receipt)));
        }
    }

    private static Bytes[] Except(Bytes[] keys, Bytes[] others) => others switch
    {
        [] => keys,
        _ when keys.Length == 0 => keys,
        [var only] when keys is [var key] => key == only ? [] : keys,
        _ => [.. keys.Except(others)],
    };

    private ReceiptPart Choose(ReceiptPart before)
    {
        if (Wanted is null)
        {
            return new ReceiptPart(before.Index, [], IsCurrent: false);
        }

        // Current keys stay, because other builds may have compared them, and do so again only if the item changes.
        // But what one reader has made of an item counts more than another's failure to read it.
        ReceiptPart chosen = ChangesItem ? before with { IsCurrent = false } : before;
        foreach (ReceiptPart wanted in Wanted)
        {
            if (wanted.Index == before.Index
                && (!chosen.IsCurrent || (IndexKeys.AreUnknown(chosen.Keys) && !IndexKeys.AreUnknown(wanted.Keys))))
            {
                chosen = wanted;
            }
        }

        return chosen;
    }

    private Bytes EntryOf(Bytes entries, Bytes key) => (byte[])[.. entries.Span, .. key.Span, .. Name.Span];
}
