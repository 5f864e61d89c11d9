using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <param name="Entries">Headers of the matching objects, sorted by key.</param>
/// <param name="Revision">The revision of the headers.</param>
internal sealed record IndexSelection(IReadOnlyList<SelectorAttributes> Entries, Revision Revision);
