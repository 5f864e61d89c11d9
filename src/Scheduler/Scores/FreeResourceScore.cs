using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>
/// Upstream's NodeResourcesFit with LeastAllocated: the average share of CPU and memory that is free with the pod.
/// </summary>
internal sealed class FreeResourceScore(PodNeeds needs, NodeTable nodes) : NodeScore
{
    public override int Weight => 1;

    public override void Score(ReadOnlySpan<int> candidates, Span<long> scores)
    {
        long[] cpu = nodes.Allocatable[Amounts.Cpu];
        long[] memory = nodes.Allocatable[Amounts.Memory];
        for (int index = 0; index < candidates.Length; index++)
        {
            int node = candidates[index];
            int count = (cpu[node] > 0 ? 1 : 0) + (memory[node] > 0 ? 1 : 0);
            long sum = FreeOf(cpu[node], nodes.ScoredCpu[node] + needs.ScoredCpu)
                + FreeOf(memory[node], nodes.ScoredMemory[node] + needs.ScoredMemory);
            scores[index] = count == 0 ? 0 : sum / count;
        }
    }

    private static long FreeOf(long allocatable, long requested) =>
        requested >= allocatable ? 0 : (allocatable - requested) * ScoreMax / allocatable;
}
