namespace Keelson.Scheduler.Scores;

/// <summary>Scores nodes by a precomputed number for each.</summary>
/// <param name="column">By the node's slot.</param>
/// <param name="weight">See <see cref="NodeScore.Weight"/>.</param>
internal sealed class ColumnScore(Func<int, int> column, int weight) : NodeScore
{
    /// <summary>The lowest number is best.</summary>
    public bool IsReversed { get; init; }

    public override int Weight => weight;

    public override void Score(ReadOnlySpan<int> nodes, Span<long> scores)
    {
        for (int index = 0; index < nodes.Length; index++)
        {
            scores[index] = column(nodes[index]);
        }

        Normalize(scores, IsReversed);
    }
}
