using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Decides which writes a full store still takes. Existing objects can be changed, so that leader elections and running
/// applications go on, and whatever a deletion needs is never refused.
/// </summary>
internal static class FullStoreRules
{
    /// <summary>Enough for a few conditions and a field manager.</summary>
    private const int GrowthBytesMax = 4096;

    /// <summary>The message begins like kube-apiserver's, which people search for.</summary>
    public static readonly StatusError Refusal = new(
        500,
        "",
        $"{EtcdErrors.NoSpace.Message}: delete objects or free disk space; `keelson status` on a master says which");

    /// <summary>The highest level at which a write is accepted.</summary>
    /// <param name="bytes">The size of the object afterwards.</param>
    public static SpaceLevel LimitOf(WriteAttempt attempt, int bytes)
    {
        AdmissionRequest admitted = attempt.Admitted;
        if (attempt.Removes || admitted.IsDelete || ReferenceEquals(admitted.Write.User, UserInfo.Server)
            || admitted.Write.IsDryRun)
        {
            return SpaceLevel.Exhausted;
        }

        int growth = bytes - (attempt.Current?.Value.Length ?? 0);
        return growth > GrowthBytesMax || (admitted.IsCreate && !IsSystemLease(admitted.Value)) ? SpaceLevel.Available
            : admitted.Before is { } before && (growth < 0 || IsNeededToDelete(before, admitted)) ? SpaceLevel.Exhausted
            : SpaceLevel.Full;
    }

    /// <summary>Controllers and nodes finish deletions, and an eviction first updates a budget and its pod.</summary>
    private static bool IsNeededToDelete(KubernetesObject before, AdmissionRequest admitted) =>
        before.Metadata.DeletionTimestamp is not null || before is Node || IsSystemLease(before)
        || (before is Pod or Objects.PolicyV1.PodDisruptionBudget && admitted.Write.Subresource == "status");

    private static bool IsSystemLease(KubernetesObject value) =>
        value is Lease { Metadata.Namespace: "kube-system" or WellKnown.NodeLeaseNamespace };
}
