using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/service/strategy.go.</summary>
internal sealed class ServiceStrategy : StatusStrategy<Service>
{
    public ServiceStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        CreatesOnUpdate = true;
        ReturnsDeleted = true;
        ErrorsOfName = Names.FaultsOfDns1035Label;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        ServiceFields.Align(((Service)value).Spec, new ServiceSpec());
    }

    public override void Complete(KubernetesObject value) => ServiceFields.DropTrafficPolicy(((Service)value).Spec);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        ServiceFields.Align(((Service)value).Spec, ((Service)before).Spec);
        ServiceFields.Drop((Service)value, (Service)before);
    }
}
