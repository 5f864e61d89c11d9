using System.Runtime.CompilerServices;

namespace Keelson.Scheduler.Scores;

/// <summary>Says which nodes are better for a pod, prepared for one pod.</summary>
internal abstract class NodeScore
{
    public const long ScoreMax = 100;

    /// <summary>Scores the nodes from 0 to <see cref="ScoreMax"/>.</summary>
    /// <param name="nodes">The nodes that can run the pod.</param>
    /// <param name="scores">Gets one score for each node.</param>
    public abstract void Score(ReadOnlySpan<int> nodes, Span<long> scores);

    /// <summary>
    /// Integer division, which many processors do several times faster with doubles. That is exact below 2^53.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Divide(long dividend, long divisor) => dividend is >= 0 and < 1L << 53 && divisor > 0
        ? double.ConvertToIntegerNative<long>((double)dividend / divisor)
        : dividend / divisor;

    /// <summary>Scales the scores so that the highest becomes <c>ScoreMax</c> (scheduler, plugins/helper).</summary>
    /// <param name="scores">Not negative.</param>
    /// <param name="isReversed">The lowest is best.</param>
    protected static void Normalize(Span<long> scores, bool isReversed)
    {
        long highest = 0;
        foreach (long score in scores)
        {
            highest = Math.Max(highest, score);
        }

        for (int index = 0; index < scores.Length; index++)
        {
            long share = highest == 0 ? 0 : Divide(ScoreMax * scores[index], highest);
            scores[index] = isReversed ? ScoreMax - share : share;
        }
    }
}
