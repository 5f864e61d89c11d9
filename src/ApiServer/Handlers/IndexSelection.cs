using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <param name="Entries">Attributes of the matching objects, sorted by key.</param>
/// <param name="Revision">The revision of the attributes.</param>
internal sealed record IndexSelection(IReadOnlyList<SelectorAttributes> Entries, Revision Revision);
