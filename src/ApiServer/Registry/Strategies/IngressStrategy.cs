using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/networking/ingress/strategy.go.</summary>
internal sealed class IngressStrategy : StatusStrategy<Ingress>
{
    private const string ClassAnnotation = "kubernetes.io/ingress.class";

    public IngressStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
    }

    public override IEnumerable<string> WarnOnCreate(KubernetesObject value) =>
        ((Ingress)value).Spec.IngressClassName is null
        && value.Metadata.Annotations?.ContainsKey(ClassAnnotation) == true
            ? [$"annotation \"{ClassAnnotation}\" is deprecated, please use 'spec.ingressClassName' instead"]
            : [];
}
