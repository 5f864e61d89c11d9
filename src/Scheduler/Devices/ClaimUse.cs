using Keelson.Client;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>A claim that a pod is going to use, with its devices.</summary>
/// <param name="claim">The claim as it was read; without a uid if it has yet to be created.</param>
/// <param name="isNew">This scheduler has chosen the devices, and the claim may not have them yet.</param>
internal sealed class ClaimUse(ResourceClaim claim, AllocationResult allocation, bool isNew)
{
    public ResourceClaim Claim => claim;

    public ObjectKey Key => ObjectKey.Of(claim);

    public AllocationResult Allocation => allocation;

    public bool IsNew => isNew;

    /// <summary>
    /// From this version on, the claim either shows what was written to it, or can no longer get it. Set by the writer;
    /// 0 if nothing was sent that may succeed.
    /// </summary>
    public long SettledAt { get; set; }
}
