using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Part of upstream's VolumeRestrictions: pods on a node may share an inline disk only if all mount it read-only.
/// </summary>
internal sealed class DiskFilter(Pod pod, NodeTable nodes) : NodeFilter
{
    private readonly List<Volume> _disks = pod.Spec.Volumes!.FindAll(IsDisk);

    public static bool AppliesTo(Pod pod) => pod.Spec.Volumes?.Exists(IsDisk) == true;

    public override bool Admits(int node) => !nodes.Pods[node].Exists(
        other => other.Pod.Spec.Volumes?.Exists(taken => _disks.Exists(disk => Conflict(disk, taken))) == true);

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is DiskFilter other && _disks.AreAlike(other._disks, static (disk, before) => disk.DeepEquals(before))
            ? []
            : null;

    public override IEnumerable<string> Explain(int node) => ["node(s) had no available disk"];

    private static bool IsDisk(Volume volume) =>
        volume is not { GcePersistentDisk: null, AwsElasticBlockStore: null, Iscsi: null, Rbd: null };

    private static bool Conflict(Volume left, Volume right) => (left, right) switch
    {
        ({ GcePersistentDisk: { } one }, { GcePersistentDisk: { } other }) =>
            one.PdName == other.PdName && !(one.ReadOnly && other.ReadOnly),
        ({ AwsElasticBlockStore: { } one }, { AwsElasticBlockStore: { } other }) => one.VolumeID == other.VolumeID,
        ({ Iscsi: { } one }, { Iscsi: { } other }) => one.Iqn == other.Iqn && !(one.ReadOnly && other.ReadOnly),
        ({ Rbd: { } one }, { Rbd: { } other }) =>
            (one.Pool, one.Image) == (other.Pool, other.Image) && !(one.ReadOnly && other.ReadOnly)
            && (one.Monitors ?? []).Intersect(other.Monitors ?? []).Any(),
        _ => false,
    };
}
