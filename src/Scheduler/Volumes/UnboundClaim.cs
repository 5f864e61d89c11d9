using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Scheduler.Volumes;

/// <summary>
/// A claim that waits for its first pod, and how it can get a volume on each node (scheduler,
/// plugins/volumebinding/binder.go). What does not depend on the node is found out once.
/// </summary>
internal sealed class UnboundClaim
{
    private readonly StorageClass _class;

    /// <summary>The smallest first.</summary>
    private readonly VolumeReach[] _volumes;

    /// <summary>Their positions by <see cref="VolumeReach.Host"/>, so that a node is compared with its own.</summary>
    private readonly ILookup<string?, int> _byHost;

    /// <summary>Where the driver has capacity for the claim; null if it does not say.</summary>
    private readonly LabelSelector[]? _capacities;

    /// <summary>The same by one of the labels that each requires, so that a node is compared with its own.</summary>
    private readonly ILookup<KeyValuePair<string, string>, LabelSelector> _capacitiesByLabel;

    public UnboundClaim(PersistentVolumeClaim claim, StorageClass storageClass, StorageLookup storage)
    {
        (Claim, _class) = (claim, storageClass);
        SelectedNode = claim.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.SelectedNodeAnnotation);
        PersistentVolume[] suitable = SelectedNode is not null ? [] :
        [
            .. storage.Candidates(claim).Where(volume => VolumeMatching.Suits(volume, claim))
                .OrderBy(VolumeMatching.CapacityOf)
                .ThenBy(static volume => volume.Metadata.Name, StringComparer.Ordinal),
        ];
        _volumes = Array.Find(suitable, static volume => volume.Spec.ClaimRef is not null) is { } reserved
            ? [new VolumeReach(reserved)]
            : Array.ConvertAll(suitable, static volume => new VolumeReach(volume));
        _byHost = Enumerable.Range(0, _volumes.Length).ToLookup(position => _volumes[position].Host);
        _capacities = storage.Driver(storageClass.Provisioner)?.Spec.StorageCapacity != true ? null :
        [
            .. storage.Capacities(storageClass.Metadata.Name)
                .Where(capacity => (capacity.MaximumVolumeSize ?? capacity.Capacity) >= VolumeMatching.RequestOf(claim))
                .Select(static capacity => capacity.NodeTopology).OfType<LabelSelector>(),
        ];
        _capacitiesByLabel =
            (_capacities ?? []).ToLookup(static nodes => nodes.MatchLabels?.FirstOrDefault() ?? default);
    }

    public PersistentVolumeClaim Claim { get; }

    /// <summary>Where its volume is being made; null if that has not begun.</summary>
    public string? SelectedNode { get; }

    /// <summary>Those that exist and would do.</summary>
    public IReadOnlyList<VolumeReach> Volumes => _volumes;

    public bool HasProvisioner => _class.Provisioner != "kubernetes.io/no-provisioner";

    /// <summary>The smallest volume that exists; null if none will do on the node.</summary>
    /// <param name="taken">Those that other claims of the pod get.</param>
    public PersistentVolume? FindVolume(Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        string? host = node.Metadata.Labels?.GetValueOrDefault(WellKnown.HostnameLabel);
        int first = Math.Min(FindFirst(_byHost[host], node, taken), FindFirst(_byHost[null], node, taken));
        return first < _volumes.Length ? _volumes[first].Volume : null;
    }

    public bool CanProvisionOn(Node node) => HasProvisioner && VolumeMatching.Allows(_class, node);

    public bool HasCapacityAt(Node node) =>
        _capacities is null || (node.Metadata.Labels ?? []).Append(default).Any(
            label => _capacitiesByLabel[label].Any(nodes => LabelSelectors.Matches(nodes, node.Metadata.Labels)));

    /// <summary>Whether both can get the same volumes on the same nodes.</summary>
    public bool HasSameChoice(UnboundClaim other) =>
        _class == other._class && SelectedNode == other.SelectedNode
        && _volumes.Length == other._volumes.Length
        && _volumes.Zip(other._volumes).All(static pair => pair.First.Volume == pair.Second.Volume)
        && (_capacities is null ? other._capacities is null : other._capacities?.SequenceEqual(_capacities) == true);

    private int FindFirst(IEnumerable<int> positions, Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        foreach (int position in positions)
        {
            if (_volumes[position].Has(node) && !IsAmong(_volumes[position].Volume, taken))
            {
                return position;
            }
        }

        return _volumes.Length;
    }

    private static bool IsAmong(PersistentVolume volume, ReadOnlySpan<PersistentVolume?> others)
    {
        foreach (PersistentVolume? other in others)
        {
            if (other?.Metadata.Name == volume.Metadata.Name)
            {
                return true;
            }
        }

        return false;
    }
}
