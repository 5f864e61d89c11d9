namespace Keelson.StoreServer.Serving;

/// <summary>
/// How long a client may pause in a large response that holds up a compaction. Behind the buffers of a slow link, a
/// steady reader seems to pause for many seconds. So it is hurried only when the store is about to run out of room.
/// </summary>
internal sealed class ReadPatience
{
    public static readonly TimeSpan Usual = TimeSpan.FromSeconds(60);
    public static readonly TimeSpan Hurried = TimeSpan.FromSeconds(1);

    /// <summary>So little room is short at any pace, since one burst of writes can take it.</summary>
    private const long RoomBytesMin = 64 << 20;

    private const int WindowSeconds = 10;

    private readonly Queue<long> _rooms = new();

    /// <summary>Called once a second.</summary>
    /// <param name="roomBytes">What is left of the quota or of the disk, whichever is less.</param>
    public TimeSpan Observe(long roomBytes)
    {
        _rooms.Enqueue(roomBytes);
        long earlier = _rooms.Count > WindowSeconds ? _rooms.Dequeue() : _rooms.Peek();
        double bytesPerSecond = ((double)earlier - roomBytes) / WindowSeconds;
        return roomBytes < Math.Max(RoomBytesMin, bytesPerSecond * Usual.TotalSeconds) ? Hurried : Usual;
    }
}
