using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Seams;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Engine;

/// <summary>Reads a large revision for a consumer in this process, which gets all its events at once.</summary>
/// <param name="queuedBytesMax">See <see cref="WatchOptions.RevisionBytesMax"/>.</param>
/// <param name="fail">Told of damage, as if the hub had found it.</param>
internal sealed class WholeRevisions(long queuedBytesMax, Action<Exception> fail)
{
    /// <summary>A queued revision may take a sixteenth of the memory, so this is half of it.</summary>
    private const int MemoryFactor = 8;

    /// <summary>What the objects of a decoded event take beside a copy of its bytes.</summary>
    private const int DecodedEventBytes = 200;

    /// <summary>Null if the watch or its stream was ended instead.</summary>
    public WatchItem.Events? Read(WatchSubscription subscription, WatchItem.LargeRevision item)
    {
        using HistoryRead? read = subscription.BeginRead(item);
        try
        {
            return read is null ? null : Read(subscription, item, read);
        }
        catch (OutOfMemoryException)
        {
            subscription.EndAsTooLarge(item, "the free memory");
        }
        catch (StoreException)
        {
            // The store has stopped, which consumers learn from the stream's end.
            subscription.Dispose();
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            subscription.Dispose();
            fail(exception);
        }

        return null;
    }

    private WatchItem.Events? Read(WatchSubscription subscription, WatchItem.LargeRevision item, HistoryRead read)
    {
        RevisionEvents measured = read.Open(item);
        _ = read.StepsOf(measured).Count();
        long bytes = measured.Bytes;
        long memory = (2 * bytes) + ((long)DecodedEventBytes * measured.Count);
        if (bytes > Array.MaxLength || (bytes > queuedBytesMax && memory > MemoryFactor * queuedBytesMax))
        {
            subscription.EndAsTooLarge(item, "half the memory, or 2 GiB");
            return null;
        }

        byte[] encoded = GC.AllocateUninitializedArray<byte>((int)bytes);
        int length = 0;
        foreach (ProtoBuffer part in read.PartsOf(read.Open(item, Math.Min(bytes, queuedBytesMax)).Read))
        {
            part.Written.CopyTo(encoded.AsSpan(length));
            length += part.Length;
        }

        Invariant.Require(length == bytes);
        return new(item.WatchId, item.HeaderRevision, item.Revision) { Encoded = encoded, Count = measured.Count };
    }
}
