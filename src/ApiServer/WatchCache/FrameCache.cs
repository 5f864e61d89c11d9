namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The encodings of the latest events, so that all watches of a format share one (apiserver, pkg/storage/cacher:
/// cachingObject). Watches send an event at about the same time, so little memory is enough.
/// </summary>
internal sealed class FrameCache
{
    private const int BytesMax = 4 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<FrameKey, byte[]> _frames = [];
    private readonly Queue<FrameKey> _order = new();
    private long _bytes;

    public byte[]? Find(FrameKey key)
    {
        lock (_lock)
        {
            return _frames.GetValueOrDefault(key);
        }
    }

    public void Add(FrameKey key, byte[] frame)
    {
        lock (_lock)
        {
            if (_frames.TryAdd(key, frame))
            {
                _order.Enqueue(key);
                _bytes += frame.Length + key.Event.Bytes;
            }

            while (_bytes > BytesMax && _order.Dequeue() is var oldest && _frames.Remove(oldest, out byte[]? dropped))
            {
                _bytes -= dropped.Length + oldest.Event.Bytes;
            }
        }
    }
}

/// <param name="Type">One change can be ADDED for one selector, and MODIFIED or DELETED for another.</param>
internal readonly record struct FrameKey(StoreEvent Event, string Type, KindDescription Kind, string Format);
