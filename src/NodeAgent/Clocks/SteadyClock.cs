namespace Keelson.NodeAgent.Clocks;

/// <summary>
/// A clock that nobody sets: it began at the wall clock's time, and counts what has passed since. The agent measures
/// all durations by it. Its times must not be compared with those of objects or of the runtime.
/// </summary>
internal sealed class SteadyClock(TimeProvider time)
{
    private readonly DateTimeOffset _start = time.GetUtcNow();
    private readonly long _startStamp = time.GetTimestamp();

    public DateTimeOffset Now => _start + time.GetElapsedTime(_startStamp);
}
