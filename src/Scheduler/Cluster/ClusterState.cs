using Keelson.Objects.MetaV1;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// The cluster as the scheduler knows it, including the pods that it has just placed. Used by one thread.
/// </summary>
internal sealed class ClusterState
{
    private readonly Dictionary<string, PodRow> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Topology> _topologies = new(StringComparer.Ordinal);
    private readonly ProfileCatalog _profiles = new();

    public NodeTable Nodes { get; } = new();

    public PodCounts Counts { get; } = new();

    public IEnumerable<PodRow> Pods => _pods.Values;

    public PodProfile ProfileOf(Pod pod, LabelSelector? siblings)
    {
        PodProfile profile = _profiles.Of(pod, siblings, Nodes.Resources);
        Nodes.AddColumns();
        return profile;
    }

    public PodRow? FindPod(string uid) => _pods.GetValueOrDefault(uid);

    /// <summary>Adds a pod to a node, or replaces it.</summary>
    public void Put(Pod pod, PodProfile profile, string node)
    {
        RemovePod(pod.Metadata.Uid);
        Add(new PodRow(pod.Metadata.Uid, profile, Nodes.SlotOf(node)) { Pod = pod });
    }

    public void Add(PodRow row)
    {
        _pods[row.Uid] = row;
        Nodes.Add(row);
        Counts.Add(row);
    }

    /// <returns>The pod that was removed; null if there was none.</returns>
    public PodRow? RemovePod(string uid)
    {
        if (!_pods.Remove(uid, out PodRow? row))
        {
            return null;
        }

        Counts.Remove(row);
        Nodes.Remove(row);
        return row;
    }

    /// <summary>The up-to-date topology for a node label.</summary>
    public Topology TopologyOf(string key)
    {
        if (!_topologies.TryGetValue(key, out Topology? topology))
        {
            topology = new Topology(key);
            _topologies[key] = topology;
        }

        topology.Refresh(Nodes);
        return topology;
    }
}
