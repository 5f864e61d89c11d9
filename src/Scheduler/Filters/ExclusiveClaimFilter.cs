using Keelson.Client;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Part of upstream's VolumeRestrictions: only one pod in the cluster may use a ReadWriteOncePod claim.
/// </summary>
internal sealed class ExclusiveClaimFilter : NodeFilter
{
    private readonly ClusterState _cluster;

    /// <summary>The uids of other pods that have such a claim of this one.</summary>
    private readonly string[] _otherUsers;

    public ExclusiveClaimFilter(PodClaims claims, ClusterState cluster)
    {
        _cluster = cluster;
        HashSet<ObjectKey> exclusive =
        [
            .. claims.All.Where(static claim => claim.Spec.AccessModes?.Contains("ReadWriteOncePod") == true)
                .Select(ObjectKey.Of),
        ];
        _otherUsers = [.. exclusive.SelectMany(cluster.UsersOf)];
    }

    /// <summary>
    /// Looks for the claims' users each time, because preemption removes pods to see what would help.
    /// </summary>
    public override bool Admits(int node) =>
        _otherUsers.Length == 0 || FindUsers().All(_cluster.Nodes.Withheld.Contains);

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is ExclusiveClaimFilter other && (_otherUsers.Length == 0) == (other._otherUsers.Length == 0)
            ? FindUsers().Concat(other.FindUsers()).Select(static user => user.Node)
            : null;

    public override IEnumerable<string> Explain(int node) =>
    [
        "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by "
            + "another pod",
    ];

    private IEnumerable<PodRow> FindUsers() => _otherUsers.Select(_cluster.FindPod).OfType<PodRow>();
}
