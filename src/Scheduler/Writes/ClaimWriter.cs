using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Scheduler.Devices;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Writes;

/// <summary>
/// Gives claims their devices and reserves them for pods (scheduler, plugins/dynamicresources: bindClaim). Each write
/// names the version that it changes.
/// </summary>
internal sealed class ClaimWriter(ApiClient client, TimeProvider time)
{
    private const int AttemptsMax = 5;

    /// <summary>Pods that share a claim would only make each other's writes conflict.</summary>
    private readonly KeyedLock _claims = new();

    /// <exception cref="SchedulingException">A claim has changed so that the pod has to be placed anew.</exception>
    public async Task ReserveAsync(DeviceReservation reservation)
    {
        foreach (ClaimUse use in reservation.Claims)
        {
            await _claims.RunAsync(
                use.Key.ToString(), () => ReserveAsync(use, reservation.Pod), CancellationToken.None);
        }

        if (reservation.Extended is { } status)
        {
            await ReportAsync(reservation.Pod, status);
        }
    }

    /// <summary>Releases a claim's devices, and deletes one that was made for extended resources.</summary>
    public async Task DeallocateAsync(ResourceClaim claim)
    {
        ResourceClaim changed = claim.Clone();
        changed.Status = new();
        await client.UpdateStatusAsync(changed);
        if (claim.Metadata.Annotations?.ContainsKey(DeviceClaims.ExtendedAnnotation) == true)
        {
            await client.DeleteAsync(claim);
        }
    }

    private static void RequireUsable(ClaimUse use, ResourceClaim current, string uid)
    {
        string? error = current.Metadata.Uid != uid || current.Metadata.DeletionTimestamp is not null ? "deleted"
            : current.Status.Allocation is not { } stored ? use.IsNew ? null : "deallocated"
            : AllocationResults.AreSame(stored, use.Allocation) ? null
            : "allocated elsewhere";
        if (error is not null)
        {
            throw new SchedulingException($"claim {use.Key} got {error} in the meantime");
        }
    }

    private async Task ReserveAsync(ClaimUse use, Pod pod)
    {
        ResourceClaim current = use.Claim.Metadata.Uid.Length == 0 ? await client.CreateAsync(use.Claim) : use.Claim;
        string uid = current.Metadata.Uid;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                RequireUsable(use, current, uid);
                await WriteAsync(use, current.Clone(), pod);
                return;
            }
            catch (ApiException exception) when (exception.IsConflict && attempt < AttemptsMax)
            {
                current = await client.GetAsync<ResourceClaim>(use.Key.Namespace, use.Key.Name);
            }
        }
    }

    private async Task WriteAsync(ClaimUse use, ResourceClaim claim, Pod pod)
    {
        if (claim.Status.Allocation is null && claim.Metadata.Finalizers?.Contains(DeviceClaims.Finalizer) != true)
        {
            (claim.Metadata.Finalizers ??= []).Add(DeviceClaims.Finalizer);
            claim = await client.UpdateAsync(claim);
        }

        long known = Math.Max(use.SettledAt, claim.Status.Allocation is null ? 0 : ClaimLookup.VersionOf(claim));
        use.SettledAt = claim.Status.Allocation is null ? ClaimLookup.VersionOf(claim) + 1 : known;
        if (claim.Status.Allocation is null)
        {
            claim.Status.Allocation = use.Allocation.Clone();
            claim.Status.Allocation.AllocationTimestamp = time.GetUtcNow();
        }

        if (!DeviceClaims.IsReservedFor(claim, pod))
        {
            (claim.Status.ReservedFor ??= []).Add(DeviceClaims.ConsumerOf(pod));
        }

        try
        {
            use.SettledAt = ClaimLookup.VersionOf(await client.UpdateStatusAsync(claim));
        }
        catch (ApiException refusal) when (refusal.Code is 400 or 403 or 422)
        {
            use.SettledAt = known;
            throw;
        }
    }

    private async Task ReportAsync(Pod pod, PodExtendedResourceClaimStatus status)
    {
        var change =
            new Pod { Metadata = { Uid = pod.Metadata.Uid }, Status = { ExtendedResourceClaimStatus = status } };
        JsonNode patch = JsonNode.Parse(ObjectJson.ToBytes(change))!;
        patch.AsObject().Remove("spec");
        var request = new ApiRequest(ApiVerb.Patch, Pod.Definition)
        {
            Namespace = pod.Metadata.Namespace,
            Name = pod.Metadata.Name,
            Subresource = "status",
            Patch = System.Text.Encoding.UTF8.GetBytes(patch.ToJsonString()),
            PatchType = PatchType.Merge,
        };
        if (await client.Connection.SendAsync(request, CancellationToken.None) is not Pod
            {
                Status.ExtendedResourceClaimStatus: not null,
            })
        {
            throw new SchedulingException("extended resources from a DeviceClass need Kubernetes 1.36");
        }
    }
}
