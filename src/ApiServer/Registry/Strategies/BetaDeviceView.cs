using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Beta = Keelson.Objects.ResourceV1beta2;
using Stable = Keelson.Objects.ResourceV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>A kind of resource.k8s.io in the version v1beta2, which differs from v1 in its name alone.</summary>
internal sealed class BetaDeviceView(KindDescription served, ServedKinds kinds)
    : ObjectView(served, kinds.Find(served.Group, "v1", served.Plural))
{
    public override KubernetesObject FromStored(KubernetesObject value) => value switch
    {
        Stable.DeviceClass one => new Beta.DeviceClass { Metadata = one.Metadata, Spec = one.Spec },
        Stable.ResourceClaim one =>
            new Beta.ResourceClaim { Metadata = one.Metadata, Spec = one.Spec, Status = one.Status },
        Stable.ResourceClaimTemplate one => new Beta.ResourceClaimTemplate { Metadata = one.Metadata, Spec = one.Spec },
        _ => new Beta.ResourceSlice { Metadata = value.Metadata, Spec = ((Stable.ResourceSlice)value).Spec },
    };

    public override ApiResult<KubernetesObject> ToStored(KubernetesObject served, KubernetesObject? before) =>
        ToStable(served);

    private static KubernetesObject ToStable(KubernetesObject value) => value switch
    {
        Beta.DeviceClass one => new Stable.DeviceClass { Metadata = one.Metadata, Spec = one.Spec },
        Beta.ResourceClaim one =>
            new Stable.ResourceClaim { Metadata = one.Metadata, Spec = one.Spec, Status = one.Status },
        Beta.ResourceClaimTemplate one => new Stable.ResourceClaimTemplate { Metadata = one.Metadata, Spec = one.Spec },
        _ => new Stable.ResourceSlice { Metadata = value.Metadata, Spec = ((Beta.ResourceSlice)value).Spec },
    };
}
