using System.Runtime.InteropServices;
using Keelson.Client;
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

    /// <summary>The volume that is reserved for the claim, or else the best free volumes that are not local.</summary>
    private readonly VolumeReach[] _volumes;

    /// <summary>The free local volumes of its class by host; null if it takes none of them.</summary>
    private readonly IReadOnlyDictionary<string, List<VolumeReach>>? _free;

    /// <summary>Where the driver has capacity for the claim; null if it does not say.</summary>
    private readonly LabelSelector[]? _capacities;

    /// <summary>
    /// The storage capacities by one of the labels that each requires, so that a node is compared with its own.
    /// </summary>
    private readonly ILookup<KeyValuePair<string, string>, LabelSelector> _capacitiesByLabel;

    /// <summary>Whether this is its pod's only unbound claim, so that no other takes a volume from it.</summary>
    private readonly bool _isAlone;

    /// <param name="claims">How many of the pod's claims are unbound.</param>
    public UnboundClaim(
        PersistentVolumeClaim claim, StorageClass storageClass, StorageLookup storage, FreeVolumes free, int claims)
    {
        (Claim, _class, _isAlone) = (claim, storageClass, claims == 1);
        SelectedNode = claim.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.SelectedNodeAnnotation);
        VolumeReach? reserved = SelectedNode is null ? FindReserved(storage) : null;
        bool takesFree = SelectedNode is null && reserved is null;
        _free = takesFree ? free.LocalOf(storageClass.Metadata.Name) : null;
        _volumes = takesFree ? [.. free.FindOthers(claim, claims)]
            : reserved is null ? []
            : [reserved];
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

    /// <summary>The volumes that the claim chooses from, except for free local volumes.</summary>
    public IReadOnlyList<VolumeReach> Volumes => _volumes;

    /// <summary>At least the hosts whose free local volumes would do.</summary>
    public IEnumerable<string> Hosts => _free?.Keys ?? [];

    public bool HasProvisioner => _class.Provisioner != "kubernetes.io/no-provisioner";

    /// <summary>The smallest volume that exists; null if none will do on the node.</summary>
    /// <param name="taken">The volumes that other claims of the pod get.</param>
    public PersistentVolume? FindVolume(Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        string? host = node.Metadata.Labels?.GetValueOrDefault(WellKnown.HostnameLabel);
        VolumeReach? best = host is null ? null : FindLocal(host, node, taken);
        foreach (VolumeReach volume in _volumes)
        {
            bool isSmaller = best is null || VolumeReach.BySize.Compare(volume, best) < 0;
            if (isSmaller && volume.Has(node) && !IsAmong(volume.Volume, taken))
            {
                best = volume;
            }
        }

        return best?.Volume;
    }

    public bool CanProvisionOn(Node node) => HasProvisioner && VolumeMatching.Allows(_class, node);

    public bool HasCapacityAt(Node node) =>
        _capacities is null || (node.Metadata.Labels ?? []).Append(default).Any(
            label => _capacitiesByLabel[label].Any(nodes => LabelSelectors.Matches(nodes, node.Metadata.Labels)));

    /// <summary>Whether both find a volume on the same nodes, where local volumes have not changed.</summary>
    public bool HasSameChoice(UnboundClaim other) =>
        _class == other._class && SelectedNode == other.SelectedNode
        && _free == other._free && (_free is null || Claim.Spec.DeepEquals(other.Claim.Spec))
        && _volumes.Length == other._volumes.Length && !_volumes.Zip(other._volumes, AreAlike).Contains(false)
        && (_capacities is null ? other._capacities is null : other._capacities?.SequenceEqual(_capacities) == true);

    private VolumeReach? FindReserved(StorageLookup storage) => storage.VolumesOf(ObjectKey.Of(Claim))
        .Where(static volume => volume.Spec.ClaimRef is not null).Select(static volume => new VolumeReach(volume))
        .Where(Suits).Min(VolumeReach.BySize);

    private bool AreAlike(VolumeReach volume, VolumeReach other) =>
        _isAlone ? volume.HasSameNodes(other) : volume.Volume == other.Volume;

    private bool Suits(VolumeReach volume) => VolumeMatching.Suits(volume.Volume, Claim);

    private VolumeReach? FindLocal(string host, Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        foreach (VolumeReach volume in CollectionsMarshal.AsSpan(_free?.GetValueOrDefault(host)))
        {
            if (volume.Has(node) && !IsAmong(volume.Volume, taken) && Suits(volume))
            {
                return volume;
            }
        }

        return null;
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
