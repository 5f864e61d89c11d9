using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>One page of a query.</summary>
/// <param name="Revision">The revision that all pages of the query show.</param>
/// <param name="Items">The items in the order of the query.</param>
/// <param name="ContinuationToken">The token for the next page; null on the last page.</param>
public sealed record CollectionPage<T>(
    Revision Revision, IReadOnlyList<CollectionItem<T>> Items, string? ContinuationToken);
