using Keelson.Base.Seams;

namespace Keelson.Simulation.World;

/// <summary>
/// A machine's clock. The monotonic time drifts slightly and never decreases; the wall clock can also jump.
/// </summary>
internal sealed class SimulatedClock(SimulatedWorld world) : IClock
{
    private const long MicrosecondsPerMillisecond = 1000;
    private const long Million = 1_000_000;

    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private long _base;
    private long _baseOf = world.StepStart;
    private long _driftPerMillion;
    private long _wallOffsetMilliseconds;

    public long MonotonicMilliseconds => Microseconds / MicrosecondsPerMillisecond;

    public DateTimeOffset Now => Start.AddMilliseconds(MonotonicMilliseconds + _wallOffsetMilliseconds);

    /// <summary>Monotonic time in microseconds.</summary>
    public long Microseconds
    {
        get
        {
            long passed = world.StepStart - _baseOf;
            return _base + passed + (passed * _driftPerMillion / Million);
        }
    }

    /// <summary>Sets the drift; a negative value makes the clock slow.</summary>
    public void Drift(long perMillion)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(perMillion, -Million);
        (_base, _baseOf) = (Microseconds, world.StepStart);
        _driftPerMillion = perMillion;
    }

    /// <summary>Moves the wall clock only.</summary>
    public void JumpWall(long milliseconds) => _wallOffsetMilliseconds += milliseconds;

    /// <summary>Time passes without events, as for a virtual machine that was suspended.</summary>
    public void Skip(long milliseconds)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(milliseconds);
        _base += milliseconds * MicrosecondsPerMillisecond;
    }
}
