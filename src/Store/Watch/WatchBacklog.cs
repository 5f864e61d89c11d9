using System.Runtime.InteropServices;

namespace Keelson.Store.Watch;

/// <summary>
/// Counts the bytes queued for all streams. While they are many, each stream has a lower limit. Many slow clients then
/// cost a cursor each instead of much memory, and the others still receive their events.
/// </summary>
internal sealed class WatchBacklog(WatchOptions options)
{
    private const int UnreadRevisionsMax = 2;

    /// <summary>How many items share each buffer that is larger than a stream's limit.</summary>
    private readonly Dictionary<byte[], int> _largeBuffers = [];

    private long _largeBytes;

    public long Bytes { get; set; }

    /// <summary>A stream with more queued bytes receives nothing for now.</summary>
    public long StreamBytesMax => Math.Min(options.StreamBytesMax, CrowdedBytesMax);

    /// <summary>An item with more event bytes ends at the next revision.</summary>
    public int ItemBytesMax => Math.Min(options.ItemBytesMax, CrowdedBytesMax);

    private int CrowdedBytesMax => Bytes >= options.BacklogBytesMax ? options.CrowdedBytesMax : int.MaxValue;

    /// <summary>
    /// Whether a group that has so many bytes of a revision may get more of it. What slow clients hold counts only
    /// against other large revisions, so that ordinary ones are always queued.
    /// </summary>
    public bool HasRoom(int revisionBytes) => revisionBytes <= options.StreamBytesMax
        || (revisionBytes < options.RevisionBytesMax && _largeBytes < UnreadRevisionsMax * options.RevisionBytesMax);

    /// <summary>Returns whether the item's buffer is large, and then counts it until it is released.</summary>
    public bool HoldIfLarge(WatchItem item)
    {
        if (LargeBufferOf(item) is not { } buffer)
        {
            return false;
        }

        if (_largeBuffers.TryAdd(buffer, 0))
        {
            _largeBytes += buffer.Length;
        }

        _largeBuffers[buffer]++;
        return true;
    }

    public bool ReleaseIfLarge(WatchItem? item)
    {
        if (LargeBufferOf(item) is not { } buffer)
        {
            return false;
        }

        if (--_largeBuffers[buffer] == 0)
        {
            _largeBuffers.Remove(buffer);
            _largeBytes -= buffer.Length;
        }

        return true;
    }

    private byte[]? LargeBufferOf(WatchItem? item) =>
        item is WatchItem.Events events
        && MemoryMarshal.TryGetArray(events.Encoded, out ArraySegment<byte> part)
        && part.Array?.Length > options.StreamBytesMax
            ? part.Array
            : null;
}
