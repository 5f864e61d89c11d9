using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A value of a collection, as it was read.</summary>
/// <param name="Key">Its key, without the collection's prefix.</param>
/// <param name="Value">The value.</param>
/// <param name="ModRevision">Its last change, for <see cref="StoreCollection{T}.UpdateAsync"/>.</param>
public sealed record CollectionItem<T>(Bytes Key, T Value, Revision ModRevision);
