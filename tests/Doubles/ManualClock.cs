using Keelson.Base.Seams;

namespace Keelson.Simulation;

/// <summary>A clock that only advances on request; thread-safe.</summary>
public sealed class ManualClock : IClock
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private long _milliseconds;
    private long _wallOffsetMilliseconds;

    public long MonotonicMilliseconds => Volatile.Read(ref _milliseconds);

    public DateTimeOffset Now =>
        Start.AddMilliseconds(Volatile.Read(ref _milliseconds) + Volatile.Read(ref _wallOffsetMilliseconds));

    /// <summary>Advances both clocks.</summary>
    public void Advance(long milliseconds)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(milliseconds);
        Interlocked.Add(ref _milliseconds, milliseconds);
    }

    /// <summary>Moves the wall clock only.</summary>
    public void JumpWall(long milliseconds) => Interlocked.Add(ref _wallOffsetMilliseconds, milliseconds);
}
