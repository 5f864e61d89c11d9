using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>The rules that concern a pod, in upstream's order.</summary>
internal static class NodeFilters
{
    /// <summary>The filters about volumes, which differ between pods with the same needs.</summary>
    /// <param name="claims">Null if it has none.</param>
    /// <param name="cluster">The nodes and their pods.</param>
    /// <param name="storage">With what was written for other pods.</param>
    public static NodeFilter[] ForVolumes(Pod pod, PodClaims? claims, ClusterState cluster, StorageLookup storage)
    {
        NodeFilter[] disks = DiskFilter.AppliesTo(pod) ? [new DiskFilter(pod, cluster.Nodes)] : [];
        return claims is null ? disks :
        [
            .. disks,
            new ExclusiveClaimFilter(claims, cluster),
            new VolumeLimitFilter(claims, cluster.Nodes, storage),
            new VolumeBindingFilter(claims, cluster.Nodes),
            new VolumeZoneFilter(claims, cluster.Nodes),
        ];
    }

    public static NodeFilter[] For(PodProfile pod, ClusterState cluster, params NodeFilter[] volumes)
    {
        PodNeeds needs = pod.Needs;
        List<NodeFilter> filters = [new ExclusionFilter(cluster.ResultsOf(needs))];
        if (needs.Ports.Length > 0)
        {
            filters.Add(new PortFilter(needs, cluster.Nodes));
        }

        filters.Add(new ResourceFilter(needs, cluster.Nodes));
        filters.AddRange(volumes);
        if (needs.RequiredSpread.Length > 0)
        {
            filters.Add(new SpreadFilter(pod, cluster));
        }

        if (needs.PodAffinity.Affinity.Length + needs.PodAffinity.AntiAffinity.Length > 0
            || cluster.Counts.TermsAbout(needs).Any(static term => term.Kind == TermKind.AntiAffinity))
        {
            filters.Add(new PodAffinityFilter(needs, cluster));
        }

        return [.. filters];
    }

    public static bool Admit(this NodeFilter[] filters, int node) => FindRefusing(filters, node) is null;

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

    /// <summary>Those that are <see cref="NodeFilter.IsLocal"/>.</summary>
    public static NodeFilter[] LocalOf(NodeFilter[] filters) => Array.FindAll(filters, static filter => filter.IsLocal);
}
