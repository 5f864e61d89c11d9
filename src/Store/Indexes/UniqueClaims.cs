using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// The keys that the items of one transaction have in one unique index, and those that are new to them.
/// </summary>
internal sealed class UniqueClaims(DeclaredIndex index, int number)
{
    /// <summary>Each claim is a condition, and a transaction's conditions cannot be spread over nested ones.</summary>
    private const int ClaimsMax = 50;

    private readonly List<(Bytes Key, Bytes Name)> _claims = [];
    private readonly List<EntryChange> _changes = [];

    public DeclaredIndex Index => index;

    public int Count => _claims.Count;

    /// <summary>
    /// Another version of the program keeps its own index of this name instead of this one. None of its writes may come
    /// between the check of this index and the write that relies on it.
    /// </summary>
    public static void GuardSiblings(GuardedWrite write, IndexLayout layout, IndexState settled)
    {
        if (settled.Catalog.Indexes.Count > 1)
        {
            foreach (ListedIndex sibling in settled.Catalog.SiblingsOf(settled.Id.Number))
            {
                write.RequireQuiet(QueryRange.OfKey(layout.GrowthOf(sibling.Number)), settled.Revision, layout.Root);
            }
        }
    }

    /// <param name="keys">The item's keys afterwards.</param>
    /// <exception cref="ArgumentException">Too many are new.</exception>
    public void Add(EntryChange change, Bytes[] keys)
    {
        ReceiptPart held = change.Before.Of(number);
        int before = _claims.Count;
        _changes.Add(change);
        foreach (Bytes key in keys)
        {
            if (!held.IsCurrent || !held.Keys.Contains(key))
            {
                _claims.Add((key, change.Name));
            }
        }

        if (_claims.Count - before > ClaimsMax)
        {
            throw new ArgumentException(
                $"expected at most {ClaimsMax} new keys in {index} for one write, found {_claims.Count - before}");
        }
    }

    /// <summary>Adds the conditions under which no other item has a claimed key.</summary>
    /// <param name="reads">Whether to look for such items. Otherwise the write just fails if there is one.</param>
    /// <returns>Null if none was found.</returns>
    public async ValueTask<InvalidOperationException?> GuardAsync(
        GuardedWrite write, bool reads, CancellationToken cancellation)
    {
        IndexCheck settled = await index.Monitor.SettleAsync(progress: null, cancellation);
        // Such an item may have a claimed key. But it must be possible to correct those items one by one.
        bool mends = _changes.TrueForAll(change => change.Before.Of(number).Keys.Contains(IndexKeys.Unplaced));
        if (!mends && await index.Audit.FindUnplacedAsync(settled, cancellation) is { } unplaced)
        {
            return unplaced;
        }

        GuardSiblings(write, index.Layout, settled.State);
        var entries = new CheckedEntries(index, settled.Moment);
        Bytes prefix = index.Layout.EntriesOf(number);
        Revision since = reads ? settled.Revision : default;
        foreach ((Bytes key, Bytes name) in _claims)
        {
            var holders = QueryRange.OfPrefix(key);
            write.RequireQuiet(holders.Below(prefix), since, prefix);
            if (FindRival(key, name) is { } rival)
            {
                return new UniqueIndexException(index.Definition.Name, rival);
            }

            List<Bytes> found =
                reads ? (await entries.ListAsync(holders, _changes.Count + 1, cancellation)).Entries : [];
            foreach (Bytes holder in found.Select(static entry => IndexKeys.Split(entry).Name))
            {
                if (!_changes.Exists(change => change.Name == holder))
                {
                    return new UniqueIndexException(index.Definition.Name, holder);
                }
            }
        }

        return null;
    }

    /// <summary>Another item of the same transaction that has the key afterwards.</summary>
    private Bytes? FindRival(Bytes key, Bytes name)
    {
        foreach (EntryChange other in _changes)
        {
            foreach (ReceiptPart part in other.Wanted ?? [])
            {
                if (part.Index == number && part.Keys.Contains(key) && other.Name != name)
                {
                    return other.Name;
                }
            }
        }

        return null;
    }
}
