using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <param name="Entries">Attributes of the matching objects, sorted by key.</param>
/// <param name="Revision">The revision of the attributes.</param>
/// <param name="IsFollowed">Objects that do not match come after the last one that does.</param>
internal sealed record IndexSelection(IReadOnlyList<SelectorAttributes> Entries, Revision Revision, bool IsFollowed);
