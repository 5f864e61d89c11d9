using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>The rules that concern a pod, in upstream's order.</summary>
internal static class NodeFilters
{
    /// <summary>The filters about volumes, which differ between pods with the same needs.</summary>
    /// <param name="claims">Null if the pod has none.</param>
    /// <param name="cluster">The nodes and their pods.</param>
    /// <param name="storage">With what was written for other pods.</param>
    /// <param name="rules">Null for the default profile.</param>
    public static NodeFilter[] ForVolumes(
        Pod pod, PodClaims? claims, ClusterState cluster, StorageLookup storage, SchedulerProfile? rules = null)
    {
        NodeFilter[] Unless(SchedulerPlugins disabled, NodeFilter filter) =>
            rules?.Filters(disabled) == false ? [] : [filter];
        NodeFilter[] disks = !DiskFilter.AppliesTo(pod) ? []
            : Unless(SchedulerPlugins.VolumeRestrictions, new DiskFilter(pod, cluster.Nodes));
        return claims is null ? disks :
        [
            .. disks,
            .. Unless(SchedulerPlugins.VolumeRestrictions, new ExclusiveClaimFilter(claims, cluster)),
            .. Unless(SchedulerPlugins.NodeVolumeLimits, new VolumeLimitFilter(claims, cluster.Nodes, storage)),
            new VolumeBindingFilter(claims, cluster.Nodes),
            .. Unless(SchedulerPlugins.VolumeZone, new VolumeZoneFilter(claims, cluster.Nodes)),
        ];
    }

    /// <param name="own">The filters that pods of one template do not share.</param>
    public static NodeFilter[] For(PodProfile pod, ClusterState cluster, params NodeFilter[] own)
    {
        PodNeeds needs = pod.Needs;
        List<NodeFilter> filters = [new ExclusionFilter(cluster.ResultsOf(needs))];
        if (needs.Ports.Length > 0 && needs.Rules.Filters(SchedulerPlugins.NodePorts))
        {
            filters.Add(new PortFilter(needs, cluster.Nodes));
        }

        if (needs.Rules.Filters(SchedulerPlugins.NodeResourcesFit))
        {
            filters.Add(new ResourceFilter(needs, cluster.Nodes));
        }

        filters.AddRange(Array.FindAll(own, static filter => !filter.IsLate));
        if (needs.RequiredSpread.Length > 0 && needs.Rules.Filters(SchedulerPlugins.PodTopologySpread))
        {
            filters.Add(new SpreadFilter(pod, cluster));
        }

        if (needs.Rules.Filters(SchedulerPlugins.InterPodAffinity)
            && (needs.PodAffinity.Affinity.Length + needs.PodAffinity.AntiAffinity.Length > 0
                || cluster.Counts.TermsAbout(needs).Any(static term => term.Kind == TermKind.AntiAffinity)))
        {
            filters.Add(new PodAffinityFilter(needs, cluster));
        }

        return [.. filters, .. Array.FindAll(own, static filter => filter.IsLate)];
    }

    public static bool Admit(this NodeFilter[] filters, int node) => FindRefusing(filters, node) is null;

    /// <summary>Why the first filter that refuses a node does; empty if none does.</summary>
    public static string[] Explain(this NodeFilter[] filters, int node) =>
        [.. FindRefusing(filters, node)?.Explain(node) ?? []];

    /// <summary>The first filter that refuses a node, which is the one that messages name.</summary>
    public static NodeFilter? FindRefusing(NodeFilter[] filters, int node)
    {
        foreach (NodeFilter filter in filters)
        {
            if (!filter.Admits(node))
            {
                return filter;
            }
        }

        return null;
    }

    /// <summary>The filters that are <see cref="NodeFilter.IsLocal"/>.</summary>
    public static NodeFilter[] LocalOf(NodeFilter[] filters) => Array.FindAll(filters, static filter => filter.IsLocal);

    /// <summary>The first filters, as far as what they say can be kept for the next pod.</summary>
    public static NodeFilter[] RepeatableOf(NodeFilter[] filters, ClusterState cluster) =>
        [.. filters.TakeWhile(filter => filter.FindDifferences(filter, cluster) is not null)];
}
