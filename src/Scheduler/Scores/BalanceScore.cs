using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// Upstream's NodeResourcesBalancedAllocation: resources should run out together, so that none is left over.
/// </summary>
internal sealed class BalanceScore(PodNeeds needs, NodeTable nodes) : NodeScore
{
    public override void Score(ReadOnlySpan<int> candidates, Span<long> scores)
    {
        ResourceColumn[] columns = ResourceColumn.Of(
            needs.Rules.BalancedResources.Select(static name => (name, 1)), needs, nodes, countsDefaults: false);
        double[] shares = new double[columns.Length];
        for (int index = 0; index < candidates.Length; index++)
        {
            (int node, int count) = (candidates[index], 0);
            foreach (ResourceColumn column in columns)
            {
                // A resource that the node does not have is left out.
                if (column.Allocatable[node] > 0)
                {
                    shares[count++] = Math.Min(1, (double)column.RequestedOn(node) / column.Allocatable[node]);
                }
            }

            scores[index] = double.ConvertToIntegerNative<long>((1 - DeviationOf(shares.AsSpan(0, count))) * ScoreMax);
        }
    }

    private static double DeviationOf(ReadOnlySpan<double> shares)
    {
        if (shares.Length <= 2)
        {
            return shares.Length < 2 ? 0 : Math.Abs((shares[0] - shares[1]) / 2);
        }

        (double sum, double squares) = (0, 0);
        foreach (double share in shares)
        {
            sum += share;
        }

        foreach (double share in shares)
        {
            double distance = share - (sum / shares.Length);
            squares += distance * distance;
        }

        return Math.Sqrt(squares / shares.Length);
    }
}
