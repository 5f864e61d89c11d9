using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// The keys that the items of one transaction have in one unique index, and those that are new to them.
/// </summary>
internal sealed class UniqueClaims(DeclaredIndex index, int number)
{
    private readonly List<(Bytes Key, Bytes Name)> _claims = [];

    /// <summary>Each item with its keys afterwards.</summary>
    private readonly List<(Bytes Name, Bytes[] Keys)> _items = [];

    /// <summary>Whether the index could place none of these items before, so that the write corrects them.</summary>
    private bool _mends = true;

    public DeclaredIndex Index => index;

    public int Count => _claims.Count;

    /// <param name="keys">The item's keys afterwards.</param>
    public void Add(EntryChange change, Bytes[] keys)
    {
        ReceiptPart held = change.Before.Of(number);
        _items.Add((change.Name, keys));
        _mends &= held.Keys.Contains(IndexKeys.Unplaced);
        foreach (Bytes key in keys)
        {
            if (!held.IsCurrent || !held.Keys.Contains(key))
            {
                _claims.Add((key, change.Name));
            }
        }
    }

    /// <summary>Adds the conditions under which no other item has a claimed key.</summary>
    /// <param name="reads">Whether to look for such items. Otherwise the write just fails if there is one.</param>
    /// <returns>Null if none was found.</returns>
    public async ValueTask<InvalidOperationException?> GuardAsync(
        GuardedWrite write, bool reads, CancellationToken cancellation)
    {
        IndexCheck settled = await index.Monitor.SettleAsync(progress: null, cancellation);
        if (settled.State.Id.Number != number)
        {
            // The check has left the stored index for which the write was composed. The catalog exists, so it fails.
            write.RequireUnchanged(index.Layout.Catalog, default);
            return null;
        }

        // Such an item may have a claimed key. But it must be possible to correct those items one by one.
        if (!_mends && await index.Audit.FindUnplacedAsync(settled, cancellation) is { } unplaced)
        {
            return unplaced;
        }

        index.Set.GuardAgainstRivals(write, settled.State);
        Bytes prefix = index.Layout.EntriesOf(number);
        Revision since = reads ? settled.Revision : default;
        Dictionary<Bytes, (Bytes First, Bytes? Second)>? holders = _items.Count > 1 ? ListHolders() : null;
        HashSet<Bytes>? names = reads ? [.. _items.Select(static item => item.Name)] : null;
        foreach ((Bytes key, Bytes name) in _claims)
        {
            write.RequireQuiet(QueryRange.OfPrefix(IndexLayout.Concat(prefix, key)), since, areFew: true);
            if (holders?[key] is (var first, { } second))
            {
                return new UniqueIndexException(index.Definition.Name, first == name ? second : first);
            }

            if (names is not null && await FindOtherAsync(key, names, settled, cancellation) is { } other)
            {
                return new UniqueIndexException(index.Definition.Name, other);
            }
        }

        return null;
    }

    /// <summary>For each key, the first two of these items that have it afterwards.</summary>
    private Dictionary<Bytes, (Bytes First, Bytes? Second)> ListHolders()
    {
        var holders = new Dictionary<Bytes, (Bytes First, Bytes? Second)>(_items.Count);
        foreach ((Bytes name, Bytes[] keys) in _items)
        {
            foreach (Bytes key in keys)
            {
                holders[key] = holders.TryGetValue(key, out (Bytes First, Bytes? Second) known)
                    ? (known.First, known.Second ?? name)
                    : (name, default(Bytes?));
            }
        }

        return holders;
    }

    /// <summary>The name of an item that has a key, and is not among these; null if there is none.</summary>
    private async ValueTask<Bytes?> FindOtherAsync(
        Bytes key, HashSet<Bytes> names, IndexCheck settled, CancellationToken cancellation)
    {
        var entries = new CheckedEntries(index, settled.Moment);
        List<Bytes> found = (await entries.ListAsync(QueryRange.OfPrefix(key), names.Count + 1, cancellation)).Entries;
        foreach (Bytes holder in found.Select(static entry => IndexKeys.Split(entry).Name))
        {
            if (!names.Contains(holder))
            {
                return holder;
            }
        }

        return null;
    }
}
