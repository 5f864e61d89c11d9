using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>A pod that has its node, and is bound to it when its claims are reserved for it.</summary>
/// <param name="extended">Null unless one of the claims is made for the pod's extended resources.</param>
internal sealed class DeviceReservation(
    Pod pod, string node, IReadOnlyList<ClaimUse> claims, PodExtendedResourceClaimStatus? extended)
{
    public Pod Pod => pod;

    public string Node => node;

    public IReadOnlyList<ClaimUse> Claims => claims;

    public PodExtendedResourceClaimStatus? Extended => extended;

    /// <summary>The writer has the reservation, and will report its end.</summary>
    public bool IsBeingWritten { get; set; }

    /// <summary>Limits the wait for the devices' binding conditions.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>Whether drivers have to prepare devices first, as by attaching them to the node.</summary>
    public bool HasConditions => claims.Any(
        static use =>
            use.Allocation.Devices.Results?.Exists(static result => result.BindingConditions is [_, ..]) == true);

    public static bool IsReady(ResourceClaim claim) => DeviceClaims.ResultsOf(claim).All(
        result => (result.BindingConditions ?? []).TrueForAll(type => IsTrue(claim, result, type)));

    public static bool HasFailed(ResourceClaim claim) => DeviceClaims.ResultsOf(claim).Any(
        result => (result.BindingFailureConditions ?? []).Exists(type => IsTrue(claim, result, type)));

    private static bool IsTrue(ResourceClaim claim, DeviceRequestAllocationResult result, string type) =>
        claim.Status.Devices?.Exists(status =>
            new DeviceId(status.Driver, status.Pool, status.Device) == DeviceId.Of(result)
            && status.ShareID == result.ShareID
            && status.Conditions?.Exists(condition => condition.Type == type && condition.Status == "True") == true)
        == true;
}
