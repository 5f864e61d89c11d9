using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>One page of a list of keys.</summary>
/// <param name="Revision">
/// The revision that all pages of the list show. To follow changes, watch from the next one.
/// </param>
/// <param name="KeyValues">The keys in the order of the query.</param>
/// <param name="ContinuationToken">The token for the next page; null on the last page.</param>
public sealed record RangePage(Revision Revision, IReadOnlyList<KeyValue> KeyValues, string? ContinuationToken);
