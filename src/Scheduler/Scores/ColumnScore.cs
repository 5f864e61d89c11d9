namespace Keelson.Scheduler.Scores;

/// <summary>Scores nodes by a precomputed number for each.</summary>
/// <param name="column">By the node's slot.</param>
internal sealed class ColumnScore(Func<int, int> column) : NodeScore
{
    /// <summary>The lowest number is best.</summary>
    public bool IsReversed { get; init; }

    public override void Score(ReadOnlySpan<int> nodes, Span<long> scores)
    {
        for (int index = 0; index < nodes.Length; index++)
        {
            scores[index] = column(nodes[index]);
        }

        Normalize(scores, IsReversed);
    }
}
