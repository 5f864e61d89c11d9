using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A collection or a query at one revision. It never changes. Keys are without the prefix.</summary>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Items">The values, in ascending order of their keys, or in the order of the query.</param>
/// <param name="Unreadable">The keys whose values are not of the collection's type, each with the reason.</param>
/// <param name="Changed">The keys that were put or deleted since the state before; all keys in the first.</param>
public sealed record CollectionState<T>(
    Revision Revision,
    IReadOnlyDictionary<Bytes, T> Items,
    IReadOnlyDictionary<Bytes, Exception> Unreadable,
    IReadOnlyCollection<Bytes> Changed);
