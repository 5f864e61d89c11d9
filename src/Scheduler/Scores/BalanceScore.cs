using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// Upstream's NodeResourcesBalancedAllocation: CPU and memory should run out together, so that neither is left over.
/// </summary>
internal sealed class BalanceScore(PodNeeds needs, NodeTable nodes) : NodeScore
{
    public override int Weight => 1;

    public override void Score(ReadOnlySpan<int> candidates, Span<long> scores)
    {
        for (int index = 0; index < candidates.Length; index++)
        {
            int node = candidates[index];
            double cpu = ShareOf(Amounts.Cpu, node);
            double memory = ShareOf(Amounts.Memory, node);
            // The standard deviation of two numbers; a resource that the node does not have is left out.
            double deviation = cpu < 0 || memory < 0 ? 0 : Math.Abs((cpu - memory) / 2);
            scores[index] = (long)((1 - deviation) * ScoreMax);
        }
    }

    private double ShareOf(int resource, int node)
    {
        long allocatable = nodes.Allocatable[resource][node];
        long requested = nodes.Requested[resource][node] + needs.Requests[resource];
        return allocatable == 0 ? -1 : Math.Min(1, (double)requested / allocatable);
    }
}
