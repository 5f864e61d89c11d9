using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// kubernetes, pkg/registry/networking/servicecidr/strategy.go. Before 1.36 the main resource also accepts the status.
/// </summary>
internal sealed class ServiceCIDRStrategy : StatusStrategy<ServiceCIDR>
{
    public ServiceCIDRStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        StatusUpdatesMetadata = false;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) =>
        PrepareUpdate(value, new ServiceCIDR(), request);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before, WriteRequest request)
    {
        if (request.Features.Has(Feature.ServiceCIDRStatusFieldWiping))
        {
            PrepareUpdate(value, before);
        }
    }
}
