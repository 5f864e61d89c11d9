namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The memory for the events of all kinds. The largest log gives way, so that the heartbeats of many nodes do not push
/// out the few events of the Services that all of them watch.
/// </summary>
internal sealed class EventWindow(long bytesMax, Func<IEnumerable<EventLog>> logs)
{
    /// <summary>This fraction is freed at a time, because all logs are compared for it.</summary>
    private const int StepDivisor = 64;

    private readonly Lock _lock = new();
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

    private void Shrink(long step)
    {
        // Counted anew, because logs are also reset and withdrawn.
        while ((_bytes = logs().Sum(static log => log.Bytes)) > bytesMax - step)
        {
            logs().MaxBy(static log => log.Bytes)!.Drop(step + 1);
        }
    }
}
