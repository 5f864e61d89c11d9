using Keelson.Client;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// The cluster as the scheduler knows it, including the pods that it has just placed. Used by one thread.
/// </summary>
internal sealed class ClusterState
{
    /// <summary>Pods may name any label as a topology key. Beyond this many, topologies are computed anew.</summary>
    private const int TopologiesMax = 64;

    private readonly Dictionary<string, PodRow> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Topology> _topologies = new(StringComparer.Ordinal);
    private readonly ProfileCatalog _profiles = new();
    private readonly SetMap<ObjectKey, string> _byClaim = new();
    private readonly WorkloadCache<DomainSums> _sums = new();
    private readonly WorkloadCache<SpreadDomains> _domains = new();
    private NodeResults? _results;

    public NodeTable Nodes { get; } = new();

    public PodCounts Counts { get; } = new();

    /// <summary>The uids of the pods that have a claim.</summary>
    public IEnumerable<string> UsersOf(ObjectKey claim) => _byClaim[claim];

    public NodeResults ResultsOf(PodNeeds needs)
    {
        if (_results?.Needs.HasSameNodeRules(needs) != true)
        {
            _results = new NodeResults(needs, Nodes);
        }

        return _results;
    }

    public PodProfile ProfileOf(Pod pod, LabelSelector? siblings, SchedulerProfile? rules = null)
    {
        PodProfile profile = _profiles.Of(pod, siblings, Nodes.Resources, rules ?? SchedulerProfile.Default);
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
        foreach (ObjectKey claim in PodClaims.KeysOf(row.Pod))
        {
            _byClaim.Add(claim, row.Uid);
        }
    }

    /// <returns>The pod that was removed; null if there was none.</returns>
    public PodRow? RemovePod(string uid)
    {
        if (!_pods.Remove(uid, out PodRow? row))
        {
            return null;
        }

        foreach (ObjectKey claim in PodClaims.KeysOf(row.Pod))
        {
            _byClaim.Remove(claim, uid);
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
            if (_topologies.Count == TopologiesMax)
            {
                _topologies.Clear();
            }

            topology = new Topology(key);
            _topologies[key] = topology;
        }

        topology.Refresh(Nodes);
        return topology;
    }

    public DomainSums SumsOf(PodTally tally, Topology topology, SpreadNodes? counted) =>
        (_sums.Find(sums => sums.IsOf(tally, topology, counted)) ?? _sums.Add(new(tally, topology, counted)))
            .Refresh(Nodes.Changes);

    /// <summary>The number of domains that have a node that counts.</summary>
    public int CountDomains(Topology topology, SpreadNodes counted) =>
        (_domains.Find(known => known.IsOf(topology, counted)) ?? _domains.Add(new(topology, counted)))
            .Count(Nodes.RuleChanges);
}
