using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Scores;

/// <summary>One resource of all nodes, and what a pod adds to it.</summary>
internal readonly record struct ResourceColumn(long[] Allocatable, long[] Requested, long Own, int Weight)
{
    /// <summary>An extended resource counts only for pods that ask for it, or all would crowd where it is.</summary>
    /// <param name="countsDefaults">See <see cref="PodNeeds.ScoredCpu"/>.</param>
    public static ResourceColumn[] Of(
        IEnumerable<(string Name, int Weight)> resources, PodNeeds needs, NodeTable nodes, bool countsDefaults)
    {
        List<ResourceColumn> columns = [];
        foreach ((string name, int weight) in resources)
        {
            int index = nodes.Resources.GetValueOrDefault(name, int.MaxValue);
            long own = index < needs.Requests.Length ? needs.Requests[index] : 0;
            if (index <= Amounts.Storage || own > 0)
            {
                columns.Add(index switch
                {
                    Amounts.Cpu when countsDefaults =>
                        new(nodes.Allocatable[index], nodes.ScoredCpu, needs.ScoredCpu, weight),
                    Amounts.Memory when countsDefaults =>
                        new(nodes.Allocatable[index], nodes.ScoredMemory, needs.ScoredMemory, weight),
                    _ => new(nodes.Allocatable[index], nodes.Requested[index], own, weight),
                });
            }
        }

        return [.. columns];
    }

    public long RequestedOn(int node) => Requested[node] + Own;
}
