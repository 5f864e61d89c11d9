using Keelson.Simulation.World;

namespace Keelson.Simulation.Network;

/// <summary>Frequency and duration of network faults.</summary>
internal sealed record NetworkFaultSettings(Distribution Interval, Distribution Duration)
{
    public static readonly NetworkFaultSettings None =
        new(new Distribution(0, 1), new Distribution(0, 1)) { IsDisabled = true };

    public bool IsDisabled { get; private init; }

    public static NetworkFaultSettings Draw(SeededRandom random) => random.Below(4) == 0
        ? None
        : new NetworkFaultSettings(
            new Distribution(100_000, 200_000 + random.Below(10_000_000)),
            new Distribution(10_000, 20_000 + random.Below(5_000_000)));
}
