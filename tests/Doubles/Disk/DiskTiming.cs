using Keelson.Simulation.World;

namespace Keelson.Simulation.Disk;

/// <summary>Durations of disk calls, in microseconds.</summary>
/// <param name="Read">A read that misses the page cache.</param>
/// <param name="Write">A write to the page cache.</param>
/// <param name="Durable">A durable write of a few blocks.</param>
/// <param name="Sync">A sync of a file or directory.</param>
internal sealed record DiskTiming(Distribution Read, Distribution Write, Distribution Durable, Distribution Sync)
{
    /// <summary>A healthy solid-state disk.</summary>
    public static readonly DiskTiming Good = new(new(5, 20), new(2, 10), new(30, 200), new(100, 1000));

    /// <summary>Mean time between slow periods; 0 for none.</summary>
    public long SlowIntervalMean { get; init; }

    public long SlowDurationMean { get; init; }

    /// <summary>Slowdown during these periods.</summary>
    public int SlowFactor { get; init; } = 1;

    /// <summary>Random timing; every third disk is healthy.</summary>
    public static DiskTiming Draw(SeededRandom random)
    {
        if (random.Below(3) == 0)
        {
            return Good;
        }

        bool hasSlowTimes = random.Below(2) == 0;
        return new DiskTiming(
            new Distribution(1, 2 + random.Below(20_000)),
            new Distribution(1, 2 + random.Below(1000)),
            new Distribution(10, 20 + random.Below(20_000)),
            new Distribution(10, 20 + random.Below(50_000)))
        {
            SlowIntervalMean = hasSlowTimes ? 1_000_000 + random.Below(20_000_000) : 0,
            SlowDurationMean = 100_000 + random.Below(3_000_000),
            SlowFactor = 10 + random.Below(200),
        };
    }
}
