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

    /// <summary>The one that is reserved for it, or else the free ones that would do and are not local.</summary>
    private readonly VolumeReach[] _volumes;

    /// <summary>The free volumes of its class by host; null if it takes none of them.</summary>
    private readonly IReadOnlyDictionary<string, List<VolumeReach>>? _free;

    /// <summary>Where the driver has capacity for the claim; null if it does not say.</summary>
    private readonly LabelSelector[]? _capacities;

    /// <summary>The same by one of the labels that each requires, so that a node is compared with its own.</summary>
    private readonly ILookup<KeyValuePair<string, string>, LabelSelector> _capacitiesByLabel;

    public UnboundClaim(PersistentVolumeClaim claim, StorageClass storageClass, StorageLookup storage, FreeVolumes free)
    {
        (Claim, _class) = (claim, storageClass);
        SelectedNode = claim.Metadata.Annotations?.GetValueOrDefault(VolumeMatching.SelectedNodeAnnotation);
        VolumeReach? reserved = SelectedNode is null ? FindReserved(storage) : null;
        _free = SelectedNode is null && reserved is null ? free.Of(storageClass.Metadata.Name) : null;
        _volumes = reserved is null ? [.. FreeAt(FreeVolumes.NoHost)?.Where(Suits) ?? []] : [reserved];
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

    /// <summary>Those that would do, except for free local ones. The smallest first.</summary>
    public IReadOnlyList<VolumeReach> Volumes => _volumes;

    /// <summary>At least the hosts whose free local volumes would do.</summary>
    public IEnumerable<string> Hosts => _free?.Keys ?? [];

    public bool HasProvisioner => _class.Provisioner != "kubernetes.io/no-provisioner";

    /// <summary>The smallest volume that exists; null if none will do on the node.</summary>
    /// <param name="taken">Those that other claims of the pod get.</param>
    public PersistentVolume? FindVolume(Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        string? host = node.Metadata.Labels?.GetValueOrDefault(WellKnown.HostnameLabel);
        VolumeReach? local = host is null ? null : FindFirst(CollectionsMarshal.AsSpan(FreeAt(host)), node, taken);
        VolumeReach? other = FindFirst(_volumes, node, taken);
        bool isLocal = other is null || (local is not null && VolumeReach.BySize.Compare(local, other) < 0);
        return (isLocal ? local : other)?.Volume;
    }

    public bool CanProvisionOn(Node node) => HasProvisioner && VolumeMatching.Allows(_class, node);

    public bool HasCapacityAt(Node node) =>
        _capacities is null || (node.Metadata.Labels ?? []).Append(default).Any(
            label => _capacitiesByLabel[label].Any(nodes => LabelSelectors.Matches(nodes, node.Metadata.Labels)));

    /// <summary>Whether both can get the same volumes on the nodes whose local volumes have not changed.</summary>
    public bool HasSameChoice(UnboundClaim other) =>
        _class == other._class && SelectedNode == other.SelectedNode
        && _free == other._free && (_free is null || Claim.Spec.DeepEquals(other.Claim.Spec))
        && _volumes.Select(static each => each.Volume).SequenceEqual(other._volumes.Select(static each => each.Volume))
        && (_capacities is null ? other._capacities is null : other._capacities?.SequenceEqual(_capacities) == true);

    private VolumeReach? FindReserved(StorageLookup storage) => storage.VolumesOf(ObjectKey.Of(Claim))
        .Where(static volume => volume.Spec.ClaimRef is not null).Select(static volume => new VolumeReach(volume))
        .Where(Suits).Min(VolumeReach.BySize);

    private List<VolumeReach>? FreeAt(string host) => _free?.GetValueOrDefault(host);

    private bool Suits(VolumeReach volume) => VolumeMatching.Suits(volume.Volume, Claim);

    private VolumeReach? FindFirst(ReadOnlySpan<VolumeReach> volumes, Node node, ReadOnlySpan<PersistentVolume?> taken)
    {
        foreach (VolumeReach volume in volumes)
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
