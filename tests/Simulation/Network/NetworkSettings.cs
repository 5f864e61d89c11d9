using Keelson.Simulation.World;

namespace Keelson.Simulation.Network;

/// <summary>
/// Properties of the links in a cluster; the ranges are those of TigerBeetle's VOPR and of typical uses of tc-netem.
/// </summary>
internal sealed record NetworkSettings
{
    /// <summary>A healthy local network.</summary>
    public static readonly NetworkSettings Good = new();

    /// <summary>One-way latency.</summary>
    public Distribution Delay { get; init; } = new(100, 500);

    /// <summary>Lost messages per thousand: a transport drops messages when its queue is full.</summary>
    public int LossPerMille { get; init; }

    /// <summary>Duplicated messages per thousand.</summary>
    public int DuplicatePerMille { get; init; }

    /// <summary>Messages per thousand that can overtake others, as on a second connection.</summary>
    public int ReorderPerMille { get; init; }

    /// <summary>Messages in flight per link; further ones are dropped.</summary>
    public int CapacityMessages { get; init; } = 4096;

    /// <summary>Bandwidth of a link.</summary>
    public long BytesPerSecond { get; init; } = 125_000_000;

    /// <summary>
    /// Messages to a cut link arrive after it is repaired, like retransmitted segments; otherwise they are lost.
    /// </summary>
    public bool HoldsWhileCut { get; init; }

    /// <summary>Random properties; every third network is healthy.</summary>
    public static NetworkSettings Draw(SeededRandom random)
    {
        long least = random.Below(30_000);
        bool isBad = random.Below(3) > 0;
        bool isNarrow = random.Below(5) == 0;
        return new NetworkSettings
        {
            Delay = isBad ? new Distribution(least, least + 1 + random.Below(70_000)) : Good.Delay,
            LossPerMille = isBad ? random.Below(2) * random.Below(300) : 0,
            DuplicatePerMille = isBad ? random.Below(2) * random.Below(300) : 0,
            ReorderPerMille = isBad ? random.Below(2) * random.Below(300) : 0,
            CapacityMessages = isNarrow ? 2 + random.Below(20) : Good.CapacityMessages,
            BytesPerSecond = isNarrow ? 50_000 + random.Below(10_000_000) : Good.BytesPerSecond,
            HoldsWhileCut = random.Below(2) == 0,
        };
    }
}
