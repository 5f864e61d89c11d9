using Keelson.Client;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodeVolumeLimits: a node takes at most as many volumes as each CSI driver allows.</summary>
internal sealed class VolumeLimitFilter : NodeFilter
{
    private readonly NodeTable _nodes;
    private readonly StorageLookup _storage;
    private readonly (string Driver, string Handle)[] _wanted;

    /// <summary>The nodes that were found so near a limit that it matters which volumes they have.</summary>
    private readonly HashSet<int> _nearLimit = [];

    public VolumeLimitFilter(PodClaims claims, NodeTable nodes, StorageLookup storage)
    {
        (_nodes, _storage) = (nodes, storage);
        _wanted = [.. claims.All.SelectMany(VolumeOf).Distinct()];
    }

    public override bool Admits(int node) =>
        _wanted.Length == 0 || _storage.DriversOn(_nodes.Names[node])?.Spec.Drivers is not { } drivers
        || drivers.TrueForAll(driver => driver.Allocatable?.Count is not { } limit || Fits(driver.Name, limit, node));

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is VolumeLimitFilter other
        && _wanted.AreAlike(other._wanted, static (volume, before) => volume.Driver == before.Driver)
            ? other._nearLimit
            : null;

    public override IEnumerable<string> Explain(int node) => ["node(s) exceed max volume count"];

    private static IEnumerable<(string Driver, string Handle)> VolumeOf(PersistentVolume? volume) =>
        volume?.Spec.Csi is { } source ? [(source.Driver, source.VolumeHandle)] : [];

    /// <summary>An unbound claim counts as one volume of its class's provisioner.</summary>
    private IEnumerable<(string Driver, string Handle)> VolumeOf(PersistentVolumeClaim claim) =>
        _storage.Volume(claim.Spec.VolumeName) is { } volume ? VolumeOf(volume)
        : _storage.Class(VolumeMatching.ClassOf(claim) ?? "") is { } its
            ? [(its.Provisioner, $"claim {ObjectKey.Of(claim)}")]
        : [];

    private bool Fits(string driver, int limit, int node)
    {
        if (!Array.Exists(_wanted, entry => entry.Driver == driver))
        {
            return true;
        }

        HashSet<(string Driver, string Handle)> used =
        [
            .. _nodes.Pods[node].SelectMany(static other => PodClaims.KeysOf(other.Pod)).Select(_storage.Claim)
                .OfType<PersistentVolumeClaim>().SelectMany(VolumeOf),
        ];
        // The volumes of pods that are gone count until they are detached.
        used.UnionWith(_storage.Attachments(_nodes.Names[node])
            .SelectMany(attachment => VolumeOf(_storage.Volume(attachment.Spec.Source.PersistentVolumeName ?? ""))));
        int added = _wanted.Count(entry => entry.Driver == driver && !used.Contains(entry));
        int left = limit - used.Count(entry => entry.Driver == driver);
        if (left < _wanted.Length)
        {
            _nearLimit.Add(node);
        }

        return added == 0 || added <= left;
    }
}
