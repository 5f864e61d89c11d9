using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Lists and drops the stored indexes of a collection, whoever has declared them.</summary>
internal sealed class IndexInventory(IndexSet set)
{
    private const int ReceiptsPerWrite = 32;
    private const int ReceiptsPerRead = 512;

    private IKeelsonStore Store => set.Store;

    private IndexLayout Layout => set.Layout;

    public async ValueTask<List<StoredIndex>> ListAsync(CancellationToken cancellation)
    {
        List<StoredIndex> found = [];
        if ((await set.ReadAsync(revision: null, cancellation)).Catalog is { } stored)
        {
            // Only the samples show which of several with one definition is this program's.
            IndexCatalog catalog = stored;
            foreach (DeclaredIndex index in set.Declared)
            {
                if (stored.Indexes.Any(listed => listed.Definition == index.Definition))
                {
                    catalog = (await index.Binding.OpenAsync(cancellation)).Catalog;
                }
            }

            foreach ((int number, (string name, int version, string text), _) in catalog.Indexes)
            {
                var id = new IndexId(catalog.Seal, number);
                bool isDeclared = set.Declares(id);
                found.Add(new StoredIndex(name, version == 1 ? text : $"{text}; version {version}", isDeclared, id));
            }
        }

        for (var rest = QueryRange.OfPrefix(Layout.Root);
            (await PointReads.ListAsync(Store, rest, 1, revision: null, cancellation)).Keys is [var key];)
        {
            var below = new Bytes(key.Memory[Layout.Root.Length..]);
            bool isOld = below.ToString().Split('/') is [var name, _, ..] && IndexLayout.IsName(name);
            int length = isOld ? below.Span.IndexOf((byte)'/') + 1 : Math.Min(1, below.Length);
            rest = rest.From(QueryRange.OfPrefix(new Bytes(key.Memory[..(Layout.Root.Length + length)])).End);
            if (isOld)
            {
                found.Add(
                    new(new Bytes(below.Memory[..(length - 1)]).ToString(), "format 1", isDeclared: false, id: null));
            }
        }

        return found;
    }

    /// <returns>Whether the store had it.</returns>
    public async ValueTask<bool> DropFormat1Async(string name, CancellationToken cancellation) =>
        (await Store.DeleteAsync(KeyRange.Prefix(Layout.RootOfFormat1(name)), cancellation)).Deleted > 0;

    /// <summary>A call that repeats an interrupted one still clears the receipts.</summary>
    /// <returns>Whether the store had one.</returns>
    public async ValueTask<bool> DropAsync(Func<IndexId, string, bool> isChosen, CancellationToken cancellation)
    {
        while ((await set.ReadAsync(revision: null, cancellation)).Catalog is { } catalog)
        {
            ListedIndex[] chosen =
                [.. catalog.Indexes.Where(each => isChosen(new(catalog.Seal, each.Number), each.Definition.Name))];
            if (chosen.Length == 0 || await set.ReplaceAsync(catalog, catalog.Without(chosen), null, cancellation))
            {
                await ClearReceiptsAsync(cancellation);
                return chosen.Length > 0;
            }
        }

        return false;
    }

    /// <summary>The keys of a dropped index may be personal data, which must not stay in the receipts.</summary>
    private async ValueTask ClearReceiptsAsync(CancellationToken cancellation)
    {
        for (QueryRange? rest = QueryRange.OfPrefix(Layout.Receipts); rest is { } range;)
        {
            (List<Bytes> keys, bool hasMore, _) =
                await PointReads.ListAsync(Store, range, ReceiptsPerRead, revision: null, cancellation);
            IEnumerable<Bytes> names = keys.Select(Layout.NameOfReceipt);
            await Task.WhenAll(names.Chunk(ReceiptsPerWrite).Select(part => ClearAsync(part, cancellation)));
            rest = hasMore ? range.Behind(keys[^1]) : null;
        }
    }

    private async Task ClearAsync(Bytes[] names, CancellationToken cancellation)
    {
        Bytes[] keys = [.. names.Select(Layout.ItemOf), .. names.Select(Layout.ReceiptOf)];
        while ((await set.ReadAsync(revision: null, cancellation)).Catalog is { } catalog)
        {
            (KeyValue?[] found, Revision seen) =
                await PointReads.ReadAsync(Store, keys, null, cancellation, names.Length);
            var write = new GuardedWrite();
            write.RequireUnchanged(Layout.Catalog, catalog.Modified);
            for (int at = 0; at < names.Length; at++)
            {
                var receipt = Receipt.Read(found[at], found[names.Length + at]);
                if (Array.Exists(receipt.Parts, part => catalog.Find(part.Index) is null))
                {
                    write.RequireUnchanged(keys[at], found[at]?.ModRevision ?? default);
                    new EntryChange(names[at], receipt, found[at] is null ? null : [], found[at]?.Lease ?? default)
                        .AddTo(write, Layout, catalog, seen);
                }
            }

            if (write.Operations == 0 || (await Store.TransactAsync(write.Finish(), cancellation)).Succeeded)
            {
                return;
            }
        }
    }
}
