using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Upstream's VolumeBinding: the node must reach the volumes of the pod's claims, and those that have none must find
/// one there or have one made.
/// </summary>
internal sealed class VolumeBindingFilter(PodClaims claims, NodeTable nodes) : NodeFilter
{
    private const string NoVolume = "node(s) didn't find available persistent volumes to bind";

    /// <summary>To list more hosts with free volumes would cost more than a search among all nodes.</summary>
    private const int HostsMax = 500;

    private readonly List<VolumeReach> _bound = claims.Volumes.ConvertAll(static volume => new VolumeReach(volume));

    /// <summary>The smallest claim chooses first.</summary>
    private readonly UnboundClaim[] _unbound =
        [.. claims.Unbound.OrderBy(static claim => VolumeMatching.RequestOf(claim.Claim))];

    /// <summary>The volume chosen for each claim on the node that was checked last.</summary>
    private readonly PersistentVolume?[] _chosen = new PersistentVolume?[claims.Unbound.Count];

    private string? Host => _bound.Find(static volume => volume.Host is not null)?.Host;

    public override bool Admits(int node) =>
        nodes.Objects[node] is { } found && Reaches(found) && Choose(found) is null;

    public override NodeSubset? FindNodes(ClusterState cluster)
    {
        NodeSubset? Reaching(VolumeReach reach) => cluster.MayMatch(reach.Volume.Spec.NodeAffinity?.Required);
        NodeSubset? WithVolumes(UnboundClaim claim) => claim.Hosts.Count() > HostsMax ? null : NodeSubset.Union(
            [.. claim.Volumes.Select(Reaching), cluster.TopologyOf(WellKnown.HostnameLabel).WithValues(claim.Hosts)]);

        return NodeSubset.Smallest(_bound.Select(Reaching).Concat(_unbound.Select(claim =>
            claim.SelectedNode is { } selected ? cluster.Named(selected)
            : claim.HasProvisioner ? null
            : WithVolumes(claim))));
    }

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster)
    {
        if (earlier is not VolumeBindingFilter other
            || !_unbound.AreAlike(other._unbound, static (claim, before) => claim.HasSameChoice(before)))
        {
            return null;
        }

        // All nodes but their own two are out of reach of both local volumes.
        return _bound.AreAlike(other._bound, static (volume, before) => volume.HasSameNodes(before)) ? []
            : (Host, other.Host) is ({ } host, { } before)
                ? cluster.TopologyOf(WellKnown.HostnameLabel).WithValues([host, before]).Slots
            : null;
    }

    public override bool IsResolvable(int node) => false;

    public override IEnumerable<string> Explain(int node) => new[]
    {
        Reaches(nodes.Objects[node]!) ? null : "node(s) didn't match PersistentVolume's node affinity",
        Choose(nodes.Objects[node]!),
    }.OfType<string>();

    /// <summary>What has to happen before the pod can go to a node that admits it; null if nothing.</summary>
    public Reservation? Reserve(Pod pod, int node)
    {
        Choose(nodes.Objects[node]!);
        return _unbound.Length == 0
            ? null
            : new Reservation(pod, nodes.Names[node], [.. _unbound.Select(static claim => claim.Claim).Zip(_chosen)]);
    }

    private bool Reaches(Node node)
    {
        foreach (VolumeReach volume in _bound)
        {
            if (!volume.Has(node))
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>Why a claim gets no volume there; null if all do.</returns>
    private string? Choose(Node node)
    {
        for (int index = 0; index < _unbound.Length; index++)
        {
            UnboundClaim claim = _unbound[index];
            if (claim.SelectedNode is { } selected && selected != node.Metadata.Name)
            {
                return NoVolume;
            }

            _chosen[index] = claim.FindVolume(node, _chosen.AsSpan(0, index));
            if (_chosen[index] is null && !(claim.CanProvisionOn(node) && claim.HasCapacityAt(node)))
            {
                return claim.CanProvisionOn(node) ? "node(s) did not have enough free storage" : NoVolume;
            }
        }

        return null;
    }
}
