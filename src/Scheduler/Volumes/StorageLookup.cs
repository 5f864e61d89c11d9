using Keelson.Client;
using Keelson.Objects.StorageV1;

namespace Keelson.Scheduler.Volumes;

/// <summary>Finds what the claims of pods lead to; each gives null for what does not exist.</summary>
internal sealed record StorageLookup
{
    public Func<ObjectKey, PersistentVolumeClaim?> Claim { get; init; } = static _ => null;

    public Func<string, PersistentVolume?> Volume { get; init; } = static _ => null;

    /// <summary>At least the volumes that name a claim.</summary>
    public Func<ObjectKey, IEnumerable<PersistentVolume>> VolumesOf { get; init; } = static _ => [];

    public Func<string, StorageClass?> Class { get; init; } = static _ => null;

    public Func<string, CSIDriver?> Driver { get; init; } = static _ => null;

    /// <summary>The remaining storage capacity that drivers report, by class.</summary>
    public Func<string, IEnumerable<CSIStorageCapacity>> Capacities { get; init; } = static _ => [];

    /// <summary>The drivers of a node.</summary>
    public Func<string, CSINode?> DriversOn { get; init; } = static _ => null;

    /// <summary>By node.</summary>
    public Func<string, IEnumerable<VolumeAttachment>> Attachments { get; init; } = static _ => [];
}
