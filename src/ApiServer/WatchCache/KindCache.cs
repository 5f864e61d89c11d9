using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.WatchCache;

/// <summary>The watch cache's data for the objects below one prefix.</summary>
internal sealed class KindCache(ServedKind kind, EventLog log, ObjectStorage storage)
{
    /// <summary>One of the served kinds whose objects these are.</summary>
    public ServedKind Kind { get; set; } = kind;

    public EventLog Log => log;

    public SelectorIndex Index { get; } = new(kind, log, storage);

    public void Reset(Revision completeAfter)
    {
        Log.Reset(completeAfter);
        Index.Reset();
    }
}
