using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Local;

/// <summary>Some events of a watch, or none. A revision that is too large for a queue has several parts.</summary>
/// <param name="Events">The events field of a WatchResponse; valid until the next part is read.</param>
/// <param name="Covered">With this part, the watch has had every event up to this revision.</param>
internal readonly record struct WatchPart(ReadOnlyMemory<byte> Events, Revision Covered)
{
    /// <exception cref="StoreException">Compacted, Stopped, or the error of a refusal.</exception>
    public static IEnumerable<WatchPart> Of(WatchSubscription subscription, WatchItem item) => item switch
    {
        WatchItem.Events events => [new WatchPart(events.Encoded, events.Covered)],
        WatchItem.Progress => [new WatchPart(default, item.HeaderRevision)],
        WatchItem.LargeRevision large => Read(subscription, large),
        WatchItem.Compacted => throw new StoreException(StoreError.Compacted),
        WatchItem.Refused refused => throw StoreException.Because(refused.Error, refused.Reason),
        _ => [],
    };

    private static IEnumerable<WatchPart> Read(WatchSubscription subscription, WatchItem.LargeRevision item)
    {
        using HistoryRead read = subscription.BeginRead(item) ?? throw new StoreException(StoreError.Compacted);
        foreach (ProtoBuffer part in read.PartsOf(read.Open(item, RevisionEvents.WindowBytesMax / 4).Read))
        {
            yield return new WatchPart(part.WrittenMemory, item.Revision - 1);
        }

        yield return new WatchPart(default, item.Revision);
    }
}
