using Keelson.Objects.ResourceV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/resource/resourceclaim/strategy.go.</summary>
internal sealed class ResourceClaimStrategy : StatusStrategy<ResourceClaim>
{
    public ResourceClaimStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        ReturnsDeleted = true;
        StatusUpdatesMetadata = false;
    }

    /// <summary>Drops the status of devices that are no longer allocated.</summary>
    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        var claim = (ResourceClaim)base.PrepareStatus(value, before);
        HashSet<(string, string, string, string?)> lost = [.. DevicesOf((ResourceClaim)before)];
        lost.ExceptWith(DevicesOf(claim));
        claim.Status.Devices?.RemoveAll(each => lost.Contains((each.Driver, each.Pool, each.Device, each.ShareID)));
        return claim;
    }

    private static IEnumerable<(string, string, string, string?)> DevicesOf(ResourceClaim claim) =>
        (claim.Status.Allocation?.Devices.Results ?? []).Select(
            static result => (result.Driver, result.Pool, result.Device, result.ShareID));
}
