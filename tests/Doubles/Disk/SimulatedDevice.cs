using Keelson.Simulation.World;

namespace Keelson.Simulation.Disk;

/// <summary>Chooses random durations of disk calls, including slow periods.</summary>
internal sealed class SimulatedDevice
{
    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly string _name;
    private DiskTiming _timing;
    private long _slowUntil;
    private long _busyUntil;
    private long _stalledUntil;

    public SimulatedDevice(SimulatedWorld world, string name, DiskTiming timing)
    {
        _world = world;
        _name = name;
        _random = world.RandomOf($"disk times of {name}");
        _timing = timing;
        PlanSlowTime();
    }

    public SimulatedWorld World => _world;

    public string Name => _name;

    public bool IsSlow => _world.Now < _slowUntil;

    /// <summary>All calls have ended; one that began in a slow period may take a minute.</summary>
    public bool IsIdle => _world.Now >= _busyUntil;

    /// <summary>Ends slow periods.</summary>
    public void Heal()
    {
        _timing = DiskTiming.Good;
        _slowUntil = 0;
    }

    /// <summary>No call that begins from now on ends within this time.</summary>
    public void Stall(long microseconds) => _stalledUntil = _world.Now + microseconds;

    /// <summary>From now on a durable write takes about this long.</summary>
    public void SlowDown(long microseconds) =>
        _timing = _timing with { Durable = new Distribution(microseconds, microseconds + 1000) };

    /// <summary>The duration of a call.</summary>
    public long Draw(DiskCallKind kind)
    {
        Distribution spread = kind switch
        {
            DiskCallKind.Read => _timing.Read,
            DiskCallKind.WriteDurable => _timing.Durable,
            DiskCallKind.Sync or DiskCallKind.SyncNames => _timing.Sync,
            _ => _timing.Write,
        };
        long duration = spread.Draw(_random) * (IsSlow ? _timing.SlowFactor : 1);
        duration += Math.Max(0, _stalledUntil - _world.Now);
        _busyUntil = Math.Max(_busyUntil, _world.Now + duration);
        return duration;
    }

    private void PlanSlowTime()
    {
        if (_timing.SlowIntervalMean > 0)
        {
            _world.After(new Distribution(1, _timing.SlowIntervalMean).Draw(_random), $"{_name} is slow", () =>
            {
                _slowUntil = _world.Now + new Distribution(1, _timing.SlowDurationMean).Draw(_random);
                PlanSlowTime();
            });
        }
    }
}
