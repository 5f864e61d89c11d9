using Keelson.Objects.AppsV1;
using Keelson.Objects.Codecs;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/apps/deployment/strategy.go.</summary>
internal sealed class DeploymentStrategy : StatusStrategy<Deployment>
{
    public DeploymentStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        HasGeneration = true;
        NameUse = PodNames;
    }

    /// <summary>Annotations count, because a deployment copies them to its replica sets.</summary>
    public override bool HasSpecChanged(KubernetesObject value, KubernetesObject before) =>
        base.HasSpecChanged(value, before)
        || !MapCodec.AreEqual(value.Metadata.Annotations, before.Metadata.Annotations, string.Equals);

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = base.PrepareStatus(value, before);
        after.Metadata.Labels = before.Metadata.Labels;
        return after;
    }
}
