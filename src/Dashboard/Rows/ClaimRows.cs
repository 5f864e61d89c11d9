using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Dashboard.Rows;

/// <summary>The rows that tell whether a claim should have a volume by now.</summary>
internal static class ClaimRows
{
    public static ObjectRow Of(PersistentVolumeClaim claim)
    {
        Verdict state = claim switch
        {
            { Metadata.DeletionTimestamp: not null } => new(Health.Idle, "Terminating"),
            { Status.Phase: "Bound" } => new(Health.Good, "Bound"),
            { Status.Phase: "Lost" } => new(Health.Bad, "Lost", $"Its volume {claim.Spec.VolumeName} is gone."),
            _ => new(Health.Busy, "Pending"),
        };
        Dictionary<string, string>? notes = claim.Metadata.Annotations;
        string? olderClass = notes?.GetValueOrDefault("volume.beta.kubernetes.io/storage-class");
        return ObjectRow.Of(claim, state) with
        {
            Claim = new ClaimDetails(
                olderClass ?? claim.Spec.StorageClassName ?? "",
                claim.Spec.VolumeName,
                notes?.ContainsKey("volume.kubernetes.io/selected-node") == true),
        };
    }

    public static ObjectRow Of(StorageClass value) =>
        ObjectRow.Of(value, new(Health.Idle, value.VolumeBindingMode ?? "Immediate"));
}
