using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// The keys that the items of one transaction have in one unique index, and those that are new to them.
/// </summary>
internal sealed class UniqueClaims(DeclaredIndex index, int number)
{
    private readonly List<(Bytes Key, Bytes Name)> _claims = [];
    private readonly HashSet<Bytes> _names = [];

    /// <summary>For each key, the first two of these items that have it afterwards.</summary>
    private readonly Dictionary<Bytes, (Bytes First, Bytes? Second)> _holders = [];

    /// <summary>Whether the index could place none of these items before, so that the write corrects them.</summary>
    private bool _mends = true;

    public DeclaredIndex Index => index;

    public int Count => _claims.Count;

    /// <param name="keys">The item's keys afterwards.</param>
    public void Add(EntryChange change, Bytes[] keys)
    {
        ReceiptPart held = change.Before.Of(number);
        _names.Add(change.Name);
        _mends &= held.Keys.Contains(IndexKeys.Unplaced);
        foreach (Bytes key in keys)
        {
            _holders[key] = _holders.TryGetValue(key, out (Bytes First, Bytes? Second) known)
                ? (known.First, known.Second ?? change.Name)
                : (change.Name, default(Bytes?));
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
        var entries = new CheckedEntries(index, settled.Moment);
        Bytes prefix = index.Layout.EntriesOf(number);
        Revision since = reads ? settled.Revision : default;
        foreach ((Bytes key, Bytes name) in _claims)
        {
            var holders = QueryRange.OfPrefix(key);
            write.RequireQuiet(holders.Below(prefix), since);
            if (_holders[key] is (var first, { } second))
            {
                return new UniqueIndexException(index.Definition.Name, first == name ? second : first);
            }

            List<Bytes> found =
                reads ? (await entries.ListAsync(holders, _names.Count + 1, cancellation)).Entries : [];
            foreach (Bytes holder in found.Select(static entry => IndexKeys.Split(entry).Name))
            {
                if (!_names.Contains(holder))
                {
                    return new UniqueIndexException(index.Definition.Name, holder);
                }
            }
        }

        return null;
    }
}
