using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Handlers;

/// <param name="Headers">Headers of the matching objects, sorted by key.</param>
/// <param name="Revision">The revision of the headers.</param>
internal sealed record HeaderSelection(IReadOnlyList<ObjectHeader> Headers, Revision Revision);
