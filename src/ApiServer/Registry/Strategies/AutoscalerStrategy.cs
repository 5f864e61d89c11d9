using Keelson.Objects.AutoscalingV2;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/autoscaling/horizontalpodautoscaler/strategy.go.</summary>
internal sealed class AutoscalerStrategy()
    : StatusStrategy<HorizontalPodAutoscaler>(static (to, from) => to.Status = from.Status)
{
    /// <summary>Only version 1 has these annotations; a manifest that was exported from it may carry them.</summary>
    public override void Normalize(KubernetesObject value)
    {
        if (value is HorizontalPodAutoscaler)
        {
            value.Metadata.Annotations = AutoscalerAnnotations.Clear(value.Metadata.Annotations);
        }
    }
}
