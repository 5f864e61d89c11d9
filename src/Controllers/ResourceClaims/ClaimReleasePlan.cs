using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>
/// Takes pods that are done out of a claim's reservations, and releases its devices with the last of them (kubernetes,
/// pkg/controller/resourceclaim: syncClaim). Each plan makes one step.
/// </summary>
internal static class ClaimReleasePlan
{
    /// <param name="users">The pods that name the claim.</param>
    /// <param name="find">Any pod of its namespace, by name.</param>
    public static Plan Of(ResourceClaim claim, IReadOnlyList<Pod> users, Func<string, Pod?> find) => new()
    {
        Writes = Unreserve(claim, find) ?? Reserve(claim, users) ?? Release(claim, users),
        Size = users.Count,
    };

    private static bool IsDone(Pod pod) =>
        PodStates.HasEnded(pod) || pod is { Metadata.DeletionTimestamp: not null, Spec.NodeName: "" };

    /// <summary>The server is asked about a pod that the cache lacks: the scheduler's cache may be ahead.</summary>
    private static Write[]? Unreserve(ResourceClaim claim, Func<string, Pod?> find)
    {
        (List<Write> checks, List<ResourceClaimConsumerReference> kept) = ([], []);
        foreach (ResourceClaimConsumerReference user in claim.Status.ReservedFor ?? [])
        {
            if (user is not { ApiGroup: "", Resource: "pods" })
            {
                kept.Add(user);
            }
            else if (find(user.Name) is { } pod && pod.Metadata.Uid == user.Uid)
            {
                if (!IsDone(pod))
                {
                    kept.Add(user);
                }
            }
            else
            {
                checks.Add(new Write.ConfirmAbsence(
                    new Pod { Metadata = { Namespace = claim.Metadata.Namespace, Name = user.Name, Uid = user.Uid } }));
            }
        }

        return kept.Count == (claim.Status.ReservedFor?.Count ?? 0) ? null : [.. checks, ReserveFor(claim, kept)];
    }

    /// <summary>A pod that names its node has not passed the scheduler, but may share what is allocated.</summary>
    private static Write[]? Reserve(ResourceClaim claim, IReadOnlyList<Pod> users) =>
        claim is { Status.Allocation: not null, Metadata.DeletionTimestamp: null }
        && users.Where(
            pod => pod.Spec.NodeName.Length > 0 && PodStates.IsActive(pod) && !DeviceClaims.IsReservedFor(claim, pod))
            .ToArray() is [_, ..] bound
            ? [ReserveFor(claim, [.. claim.Status.ReservedFor ?? [], .. bound.Select(DeviceClaims.ConsumerOf)])]
            : null;

    private static Write[] Release(ResourceClaim claim, IReadOnlyList<Pod> users)
    {
        bool isGoing = claim.Metadata.DeletionTimestamp is not null;
        bool isProtected = claim.HasFinalizer(DeviceClaims.Finalizer);
        string? owner = DeviceClaims.OwnerOf(claim);
        bool isGenerated = (claim.Annotation(DeviceClaims.PodClaimAnnotation) ?? claim.Annotation(
            DeviceClaims.ExtendedAnnotation)) is not null;
        return claim.Status.ReservedFor is [_, ..] ? []
            : isProtected && isGoing && claim.Status.Allocation is not null ? [ReserveFor(claim, [])]
            // The scheduler adds the finalizer just before the devices.
            : isProtected && claim.Status.Allocation is null
                && (isGoing || !users.Any(static pod => pod.Spec.NodeName.Length == 0 && !IsDone(pod)))
                ? [StorageWrites.RemoveFinalizer(claim, DeviceClaims.Finalizer)]
            : isGenerated && !isGoing
                && users.Any(pod => pod.Metadata.Uid == owner && IsDone(pod)) ? [new Write.Delete(claim)]
            : [];
    }

    /// <summary>Devices that somebody else than a scheduler has allocated stay.</summary>
    private static Write.UpdateStatus ReserveFor(ResourceClaim claim, List<ResourceClaimConsumerReference> users)
    {
        ResourceClaim changed = claim.Clone();
        if (users.Count == 0 && claim.HasFinalizer(DeviceClaims.Finalizer))
        {
            changed.Status = new();
        }

        changed.Status.ReservedFor = users.Count == 0 ? null : users;
        return new(changed);
    }
}
