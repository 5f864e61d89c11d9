namespace Keelson.Scheduler.Configuration;

/// <summary>The scoringStrategy of NodeResourcesFit: whether pods go to empty nodes or to full ones.</summary>
internal sealed record ResourceScoring
{
    public ScoringType Type { get; init; }

    public IReadOnlyList<(string Name, int Weight)> Resources { get; init; } = [("cpu", 1), ("memory", 1)];

    /// <summary>For RequestedToCapacityRatio: scores from 0 to 10 at rising percentages of use.</summary>
    public IReadOnlyList<(int Utilization, int Score)> Shape { get; init; } = [];
}
