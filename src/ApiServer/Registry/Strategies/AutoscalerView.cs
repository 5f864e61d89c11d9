using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AutoscalingV2;
using First = Keelson.Objects.AutoscalingV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Autoscalers in the form of autoscaling/v1, which only has CPU utilization. All other metrics are converted to
/// annotations and back (kubernetes, pkg/apis/autoscaling/v1/conversion.go).
/// </summary>
internal sealed class AutoscalerView(ServedKind stored)
    : ObjectView(First.HorizontalPodAutoscaler.Definition, stored)
{
    /// <summary>Target utilization in percent of an autoscaler without metrics.</summary>
    private const int DefaultUtilization = 80;

    public override bool HasStoredColumns => true;

    public override bool IsRecordedAsStored => true;

    public override KubernetesObject FromStored(KubernetesObject value)
    {
        var scaler = (HorizontalPodAutoscaler)value.Clone();
        var annotations = new AutoscalerAnnotations(AutoscalerAnnotations.Clear(scaler.Metadata.Annotations) ?? []);
        List<MetricSpec> others = (scaler.Spec.Metrics ?? []).FindAll(static metric => UtilizationOf(metric) is null);
        annotations.Write(
            AutoscalerAnnotations.Metrics, others, MetricSpec.WriteJson, MetricForm.ForTarget.Flatten);
        annotations.Write(
            AutoscalerAnnotations.CurrentMetrics,
            scaler.Status.CurrentMetrics,
            MetricStatus.WriteJson,
            MetricForm.ForCurrent.Flatten);
        annotations.Write(
            AutoscalerAnnotations.Conditions,
            scaler.Status.Conditions,
            HorizontalPodAutoscalerCondition.WriteJson,
            static condition => condition);
        annotations.Behavior = scaler.Spec.Behavior;
        scaler.Metadata.Annotations = annotations.All;
        return new First.HorizontalPodAutoscaler
        {
            Metadata = scaler.Metadata,
            Spec = Show(scaler.Spec),
            Status = Show(scaler.Status),
        };
    }

    public override ApiResult<KubernetesObject> ToStored(KubernetesObject served, KubernetesObject? before)
    {
        var scaler = (First.HorizontalPodAutoscaler)served.Clone();
        var annotations = new AutoscalerAnnotations(scaler.Metadata.Annotations ?? []);
        List<MetricSpec> metrics =
            annotations.Read(AutoscalerAnnotations.Metrics, MetricSpec.ReadJson, MetricForm.ForTarget.Nest) ?? [];
        if (scaler.Spec.TargetCPUUtilizationPercentage is { } wanted)
        {
            metrics.Add(CpuMetric(wanted));
        }

        var value = new HorizontalPodAutoscaler
        {
            Metadata = scaler.Metadata,
            Spec = Take(scaler.Spec),
            Status = Take(scaler.Status),
        };
        value.Spec.Metrics = metrics.Count > 0 ? metrics : [CpuMetric(DefaultUtilization)];
        value.Spec.Behavior = annotations.Behavior;
        value.Status.CurrentMetrics =
            annotations.Read(AutoscalerAnnotations.CurrentMetrics, MetricStatus.ReadJson, MetricForm.ForCurrent.Nest)
            ?? value.Status.CurrentMetrics;
        value.Status.Conditions = annotations.Read(
            AutoscalerAnnotations.Conditions,
            HorizontalPodAutoscalerCondition.ReadJson,
            static condition => condition);
        value.Metadata.Annotations = AutoscalerAnnotations.Clear(annotations.All);
        return value;
    }

    /// <summary>Upstream validates the annotation's rules before they get defaults. An empty list gets none.</summary>
    public override void PreventDefaults(KubernetesObject value)
    {
        HorizontalPodAutoscalerBehavior? behavior = ((HorizontalPodAutoscaler)value).Spec.Behavior;
        foreach (HPAScalingRules rules in new[] { behavior?.ScaleUp, behavior?.ScaleDown }.OfType<HPAScalingRules>())
        {
            rules.Policies ??= [];
        }
    }

    private static int? UtilizationOf(MetricSpec metric) =>
        metric is { Type: "Resource", Resource: { Name: "cpu", Target.AverageUtilization: { } percent } }
            ? percent
            : null;

    private static MetricSpec CpuMetric(int percent) => new()
    {
        Type = "Resource",
        Resource = new ResourceMetricSource
        {
            Name = "cpu",
            Target = new MetricTarget { Type = "Utilization", AverageUtilization = percent },
        },
    };

    private static First.HorizontalPodAutoscalerSpec Show(HorizontalPodAutoscalerSpec spec) => new()
    {
        ScaleTargetRef = new First.CrossVersionObjectReference
        {
            Kind = spec.ScaleTargetRef.Kind,
            Name = spec.ScaleTargetRef.Name,
            ApiVersion = spec.ScaleTargetRef.ApiVersion,
        },
        MinReplicas = spec.MinReplicas,
        MaxReplicas = spec.MaxReplicas,
        TargetCPUUtilizationPercentage =
            (spec.Metrics ?? []).Select(UtilizationOf).FirstOrDefault(static percent => percent is not null),
    };

    private static HorizontalPodAutoscalerSpec Take(First.HorizontalPodAutoscalerSpec spec) => new()
    {
        ScaleTargetRef = new CrossVersionObjectReference
        {
            Kind = spec.ScaleTargetRef.Kind,
            Name = spec.ScaleTargetRef.Name,
            ApiVersion = spec.ScaleTargetRef.ApiVersion,
        },
        MinReplicas = spec.MinReplicas,
        MaxReplicas = spec.MaxReplicas,
    };

    private static First.HorizontalPodAutoscalerStatus Show(HorizontalPodAutoscalerStatus status) => new()
    {
        ObservedGeneration = status.ObservedGeneration,
        LastScaleTime = status.LastScaleTime,
        CurrentReplicas = status.CurrentReplicas,
        DesiredReplicas = status.DesiredReplicas,
        CurrentCPUUtilizationPercentage = status.CurrentMetrics?.FindLast(
            static metric =>
                metric is { Type: "Resource", Resource: { Name: "cpu", Current.AverageUtilization: not null } })
                ?.Resource!.Current.AverageUtilization,
    };

    private static HorizontalPodAutoscalerStatus Take(First.HorizontalPodAutoscalerStatus status) => new()
    {
        ObservedGeneration = status.ObservedGeneration,
        LastScaleTime = status.LastScaleTime,
        CurrentReplicas = status.CurrentReplicas,
        DesiredReplicas = status.DesiredReplicas,
        CurrentMetrics = status.CurrentCPUUtilizationPercentage is not { } percent ? null :
        [
            new MetricStatus
            {
                Type = "Resource",
                Resource = new ResourceMetricStatus
                {
                    Name = "cpu",
                    Current = new MetricValueStatus { AverageUtilization = percent },
                },
            },
        ],
    };
}
