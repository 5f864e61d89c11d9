using Keelson.Client;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>Of upstream's VolumeRestrictions: a claim with ReadWriteOncePod has one pod in the whole cluster.</summary>
internal sealed class ExclusiveClaimFilter : NodeFilter
{
    private readonly ClusterState _cluster;

    /// <summary>The uids of other pods that have such a claim of this one.</summary>
    private readonly string[] _rivals;

    public ExclusiveClaimFilter(PodClaims claims, ClusterState cluster)
    {
        _cluster = cluster;
        HashSet<ObjectKey> exclusive =
        [
            .. claims.All.Where(static claim => claim.Spec.AccessModes?.Contains("ReadWriteOncePod") == true)
                .Select(ObjectKey.Of),
        ];
        _rivals = exclusive.Count == 0 ? [] :
        [
            .. cluster.Pods.Where(other => exclusive.Overlaps(PodClaims.KeysOf(other.Pod)))
                .Select(static other => other.Uid),
        ];
    }

    /// <summary>Asked anew each time, because preemption takes pods away to see what would help.</summary>
    public override bool Admits(int node) =>
        _rivals.Length == 0 || !Array.Exists(_rivals, uid => _cluster.FindPod(uid) is not null);

    public override IEnumerable<string> Explain(int node) =>
    [
        "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by "
            + "another pod",
    ];
}
