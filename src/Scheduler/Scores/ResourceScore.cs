using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// Upstream's NodeResourcesFit: the weighted average of how full each resource is with the pod (scheduler,
/// plugins/noderesources: least_allocated.go, most_allocated.go and requested_to_capacity_ratio.go).
/// </summary>
internal sealed class ResourceScore(PodNeeds needs, NodeTable nodes) : NodeScore
{
    /// <summary>A shape's scores go up to ten.</summary>
    private const long ShapeScale = ScoreMax / 10;

    private readonly ResourceScoring _scoring = needs.Rules.Scoring;

    public override void Score(ReadOnlySpan<int> candidates, Span<long> scores)
    {
        ResourceColumn[] columns = ResourceColumn.Of(_scoring.Resources, needs, nodes, countsDefaults: true);
        bool isShaped = _scoring.Type == ScoringType.RequestedToCapacityRatio;
        for (int index = 0; index < candidates.Length; index++)
        {
            (int node, long sum, long weights) = (candidates[index], 0, 0);
            foreach (ResourceColumn column in columns)
            {
                long allocatable = column.Allocatable[node];
                long score = allocatable == 0 ? 0 : ScoreOf(
                    Math.Min(column.RequestedOn(node), allocatable), allocatable);
                sum += score * column.Weight;
                weights += allocatable == 0 || (isShaped && score == 0) ? 0 : column.Weight;
            }

            scores[index] = weights == 0 ? 0 : Divide(isShaped ? sum + (weights / 2) : sum, weights);
        }
    }

    private long ScoreOf(long requested, long allocatable) => _scoring.Type switch
    {
        ScoringType.LeastAllocated => Divide((allocatable - requested) * ScoreMax, allocatable),
        ScoringType.MostAllocated => Divide(requested * ScoreMax, allocatable),
        _ => Interpolate(Divide(requested * ScoreMax, allocatable)),
    };

    private long Interpolate(long utilization)
    {
        (int Utilization, int Score) below = _scoring.Shape[0];
        foreach ((int Utilization, int Score) above in _scoring.Shape)
        {
            if (utilization <= above.Utilization)
            {
                return (below.Score * ShapeScale) + (above == below ? 0 : (above.Score - below.Score) * ShapeScale
                    * (utilization - below.Utilization) / (above.Utilization - below.Utilization));
            }

            below = above;
        }

        return below.Score * ShapeScale;
    }
}
