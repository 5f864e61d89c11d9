using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.WatchCache;

/// <summary>The watch cache's data for the objects below one prefix.</summary>
internal sealed class KindCache
{
    public KindCache(ServedKind kind, ObjectStorage storage, EventWindow window, Revision completeAfter)
    {
        Kind = kind;
        Index = new SelectorIndex(kind, storage);
        Log = new EventLog(Index, completeAfter);
        CatchUp = new WatchCatchUp(storage, Index, Log, storage.Time);
        Backfill = new LogBackfill(storage, Index, Log, window);
    }

    /// <summary>One of the served kinds whose objects these are.</summary>
    public ServedKind Kind { get; set; }

    public SelectorIndex Index { get; }

    public EventLog Log { get; }

    public LogBackfill Backfill { get; }

    public WatchCatchUp CatchUp { get; }

    public void Reset(Revision completeAfter)
    {
        Log.Reset(completeAfter);
        Index.Reset();
    }
}
