using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>What the store says of a collection's indexes as a whole (docs/formats/index.md).</summary>
internal sealed class CatalogState
{
    private readonly IndexLayout _layout;
    private readonly IReadOnlyList<KeyValue> _keys;

    /// <param name="keys">Those below <see cref="IndexLayout.State"/>.</param>
    /// <param name="known">A catalog that need not be parsed again if it is the stored one.</param>
    /// <exception cref="NotSupportedException">A newer release has written the seal.</exception>
    public CatalogState(IndexLayout layout, Revision revision, IReadOnlyList<KeyValue> keys, IndexCatalog? known)
    {
        (_layout, Revision, _keys) = (layout, revision, keys);
        (Seal, Stored) = (Find(layout.Seal), Find(layout.Catalog));
        if (Seal is not null && Seal.Value != IndexCatalog.Format)
        {
            throw new NotSupportedException(
                $"expected indexes of format {IndexCatalog.Format} for {layout.Items}, found \"{Seal.Value}\": upgrade "
                + "Keelson");
        }

        if (Seal is not null && Stored is not null)
        {
            Catalog =
                known?.Stored == Stored && known.Seal == Seal.ModRevision ? known : IndexCatalog.Read(Seal, Stored);
        }
    }

    /// <summary>At which it was read.</summary>
    public Revision Revision { get; }

    public KeyValue? Seal { get; }

    /// <summary>The catalog's key, also if it does not count.</summary>
    public KeyValue? Stored { get; }

    /// <summary>Null if nothing says that the entries and receipts are this store's.</summary>
    public IndexCatalog? Catalog { get; }

    /// <inheritdoc cref="IndexLayout.Pause"/>
    public KeyValue? Pause => Find(_layout.Pause);

    /// <summary>Null if the catalog does not have that index.</summary>
    public IndexState? Of(IndexId id) => Catalog?.Has(id) != true ? null : new(Revision, Catalog, id)
    {
        Mark = Find(_layout.MarkOf(id.Number)),
        IsDistinct = Find(_layout.DistinctOf(id.Number)) is not null,
        MayHaveUnplaced = Find(_layout.UnplacedOf(id.Number)) is not null,
    };

    private KeyValue? Find(Bytes key)
    {
        for (int at = 0; at < _keys.Count; at++)
        {
            if (_keys[at].Key == key)
            {
                return _keys[at];
            }
        }

        return null;
    }
}
