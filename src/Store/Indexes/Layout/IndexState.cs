using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>What a <see cref="CatalogState"/> says of one index.</summary>
/// <param name="Revision">At which it was read.</param>
internal sealed record IndexState(Revision Revision, IndexCatalog Catalog, IndexId Id)
{
    /// <summary>Null until the index is built.</summary>
    public KeyValue? Mark { get; init; }

    /// <inheritdoc cref="IndexLayout.DistinctOf"/>
    public bool IsDistinct { get; init; }

    /// <inheritdoc cref="IndexLayout.UnplacedOf"/>
    public bool MayHaveUnplaced { get; init; }

    /// <summary>
    /// The index is right for every item that has not changed since this revision; 0 until it is built.
    /// </summary>
    public Revision Through => Mark is not null && Mark.ModRevision > Id.Seal
        && long.TryParse(Mark.Value.Span, NumberStyles.None, CultureInfo.InvariantCulture, out long through)
        && through < Mark.ModRevision.Value
        ? through
        : 0;
}
