using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// kubernetes, pkg/registry/networking/servicecidr/strategy.go. In version 1.34 the main resource also accepts the
/// status.
/// </summary>
internal sealed class ServiceCIDRStrategy : StatusStrategy<ServiceCIDR>
{
    public ServiceCIDRStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        StatusUpdatesMetadata = false;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
    }
}
