using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.VolumeProtection;

/// <summary>
/// Delays the deletion of an object for as long as it is in use (kubernetes, pkg/controller/volume: pvcprotection,
/// pvprotection and vacprotection). Admission gives new objects the finalizer; older ones get it here.
/// </summary>
internal static class ProtectionPlan
{
    public const string VolumeFinalizer = "kubernetes.io/pv-protection";
    public const string AttributesFinalizer = "kubernetes.io/vac-protection";

    /// <summary>The object lacks the finalizer, or waits for its removal.</summary>
    public static bool AppliesTo(KubernetesObject value, string finalizer) =>
        value.HasFinalizer(finalizer) == value.Metadata.DeletionTimestamp is not null;

    public static Plan Of(PersistentVolume volume) =>
        new() { Writes = WritesFor(volume, VolumeFinalizer, () => volume.Status.Phase == "Bound") };

    /// <param name="attributes">The class to plan for.</param>
    /// <param name="used">The names that claims and volumes have; read only if it is being deleted.</param>
    public static Plan Of(VolumeAttributesClass attributes, IEnumerable<string> used) =>
        new() { Writes = WritesFor(attributes, AttributesFinalizer, () => used.Contains(attributes.Metadata.Name)) };

    /// <summary>
    /// The cache may not know a pod that has just begun, so the server is asked for all of the namespace: once for all
    /// the claims that go together.
    /// </summary>
    /// <param name="claims">The claims of one namespace.</param>
    /// <param name="podsOf">The pods that name a claim.</param>
    public static Plan Of(
        IEnumerable<PersistentVolumeClaim> claims, Func<PersistentVolumeClaim, IReadOnlyList<Pod>> podsOf)
    {
        Write[] writes =
        [
            .. claims.SelectMany(
                claim => WritesFor(claim, WellKnown.ClaimFinalizer, () => podsOf(claim).Any(pod => Uses(pod, claim))))
                .Select(static write => write.Apart()),
        ];
        var going = writes.Select(static write => (PersistentVolumeClaim)write.Target)
            .Where(static claim => claim.Metadata.DeletionTimestamp is not null).ToDictionary(ObjectKey.Of);
        if (going.Count == 0)
        {
            return new Plan { Writes = writes };
        }

        var unused = new Write.ConfirmNone(new Pod { Metadata = { Namespace = going.Keys.First().Namespace } })
        {
            Where = pod => PodsByClaim.ClaimsOf((Pod)pod).Any(
                key => going.GetValueOrDefault(key) is { } claim && Uses((Pod)pod, claim)),
        };
        return new Plan { Writes = [unused, .. writes] };
    }

    /// <summary>
    /// An unscheduled pod will not be scheduled now. A pod that its node has finished with must not block its own
    /// ephemeral claim, because it may itself be waiting for that claim's deletion.
    /// </summary>
    private static bool Uses(Pod pod, PersistentVolumeClaim claim) =>
        pod.Spec.NodeName.Length > 0
        && (pod.Spec.Volumes!.Exists(volume => volume.PersistentVolumeClaim?.ClaimName == claim.Metadata.Name)
            || (pod.Metadata is not { DeletionTimestamp: not null, DeletionGracePeriodSeconds: 0 }
                && VolumeMatching.FaultOfEphemeral(pod, claim) is null));

    private static Write[] WritesFor(KubernetesObject value, string finalizer, Func<bool> isUsed) =>
        !AppliesTo(value, finalizer) ? []
        : value.Metadata.DeletionTimestamp is null
            ? [StorageWrites.Change(value, copy => (copy.Metadata.Finalizers ??= []).Add(finalizer))]
        : isUsed() ? []
        : [StorageWrites.RemoveFinalizer(value, finalizer)];
}
