using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>A page as its source has read it.</summary>
/// <param name="Next">Null on the last page.</param>
/// <param name="NextSize">How many items a page should have, if the next ones are as large as these.</param>
internal readonly record struct QueryPage<T>(
    Revision Revision, IReadOnlyList<CollectionItem<T>> Items, QueryPlace? Next, int NextSize);
