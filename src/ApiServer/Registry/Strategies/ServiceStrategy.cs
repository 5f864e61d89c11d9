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

    public override IEnumerable<string> Warn(KubernetesObject value, FeatureSet features)
    {
        ServiceSpec spec = ((Service)value).Spec;
        if (features.Has(Feature.PreferCloseWarning) && spec.TrafficDistribution == "PreferClose")
        {
            yield return "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"";
        }

        if (features.Has(Feature.ExternalIPsWarning)
            && spec is { ExternalIPs.Count: > 0, ClusterIP: not "None", Type: not "ExternalName" })
        {
            yield return "spec.externalIPs is deprecated and may no longer be implemented in some clusters";
        }
    }

    protected override Func<string, IReadOnlyList<string>> NameRuleOf(FeatureSet features) =>
        Validation.Networking.ServiceNameRules.RuleOf(features);
}
