namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The memory for the events of all kinds. The largest log gives way, so that the heartbeats of many nodes do not push
/// out the few events of the Services that all of them watch. Old events go too, so that a quiet cluster does not fill
/// the window over the hours.
/// </summary>
internal sealed class EventWindow(long bytesMax, Func<IEnumerable<EventLog>> logs)
{
    /// <summary>Watches get a bookmark each minute, and the nodes of a lost master need a few to come back.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);

    /// <summary>A log of up to this size keeps its events, however old they are.</summary>
    private const int KeptBytesMax = 64 << 10;

    /// <summary>This fraction is freed at a time, because all logs are compared for it.</summary>
    private const int StepDivisor = 64;

    private readonly Lock _lock = new();
    private readonly Queue<(long At, Revision Reached)> _ticks = new();
    private long _bytes;

    public long BytesMax => bytesMax;

    /// <summary>Called after events were added to a log.</summary>
    public void Add(long bytes)
    {
        lock (_lock)
        {
            _bytes += bytes;
            if (_bytes > bytesMax)
            {
                Shrink(bytesMax / StepDivisor);
            }
        }
    }

    /// <summary>Drops old events. Called each second, by one task.</summary>
    /// <param name="now">In milliseconds.</param>
    /// <param name="reached">The watch cache's revision.</param>
    public void Age(long now, Revision reached)
    {
        _ticks.Enqueue((now, reached));
        while (now - _ticks.Peek().At >= AgeMax.TotalMilliseconds)
        {
            Revision old = _ticks.Dequeue().Reached;
            foreach (EventLog log in logs().Where(static log => log.Bytes > KeptBytesMax))
            {
                log.Drop(log.Bytes - KeptBytesMax, through: old);
            }
        }
    }

    private void Shrink(long step)
    {
        // Counted anew, because logs also age, and are reset and withdrawn.
        while ((_bytes = logs().Sum(static log => log.Bytes)) > bytesMax - step)
        {
            logs().MaxBy(static log => log.Bytes)!.Drop(step + 1);
        }
    }
}
