namespace Keelson.NodeAgent.Clocks;

/// <summary>
/// A monotonic clock: the wall clock's time at its creation plus the elapsed time. The agent measures all durations
/// with it. Its times must not be compared with those of objects or of the runtime.
/// </summary>
internal sealed class SteadyClock(TimeProvider time)
{
    private readonly DateTimeOffset _start = time.GetUtcNow();
    private readonly long _startStamp = time.GetTimestamp();

    public DateTimeOffset Now => _start + time.GetElapsedTime(_startStamp);
}
