using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// The result for one metric of an autoscaler. Texts match upstream's, because users search for them (kubernetes,
/// pkg/controller/podautoscaler/horizontal.go: computeReplicasForMetric).
/// </summary>
/// <param name="Proposal">The metric's number of pods, or its error.</param>
/// <param name="Name">For conditions and events.</param>
/// <param name="Subject">The metric's name in the summary of errors.</param>
/// <param name="Status">For the autoscaler's status; empty after an error.</param>
internal sealed record MetricResult(ReplicaProposal Proposal, string Name, string Subject, MetricStatus Status)
{
    /// <summary>The reason for the event and condition that report a failure.</summary>
    public string Reason { get; private init; } = "";

    public static MetricResult Of(MetricSpec spec, MetricReading reading, ReplicaCalculator calculator)
    {
        MetricResult result = spec switch
        {
            { Type: "Resource", Resource: { } one } => OfResource(one, reading, calculator),
            { Type: "ContainerResource", ContainerResource: { } one } => OfContainer(one, reading, calculator),
            { Type: "Pods", Pods: { } one } => OfPods(one, reading, calculator),
            { Type: "Object", Object: { } one } => OfObject(one, reading, calculator),
            { Type: "External", External: { } one } => OfExternal(one, reading, calculator),
            _ => new(ReplicaProposal.Failed($"unknown metric source type \"{spec.Type}\""), "", "unknown", new()),
        };
        result.Status.Type = spec.Type;
        return result.Proposal.Error is null
            ? result
            : result with { Status = new MetricStatus(), Reason = $"FailedGet{spec.Type}Metric" };
    }

    private static MetricResult OfResource(ResourceMetricSource source, MetricReading reading, ReplicaCalculator by)
    {
        ReplicaProposal found = Propose(source.Target, (source.Name, ""), reading, by);
        return new(found, NameOf(source.Target, source.Name, ""), $"{source.Name} resource", new()
        {
            Resource = new() { Name = source.Name, Current = found.Current },
        });
    }

    private static MetricResult OfContainer(
        ContainerResourceMetricSource source, MetricReading reading, ReplicaCalculator by)
    {
        ReplicaProposal found = Propose(source.Target, (source.Name, source.Container), reading, by);
        return new(found, NameOf(source.Target, source.Name, " container"), $"{source.Container} container", new()
        {
            ContainerResource = new() { Name = source.Name, Container = source.Container, Current = found.Current },
        });
    }

    private static string NameOf(MetricTarget target, string resource, string of) => target.AverageValue is null
        ? $"{resource}{of} resource utilization (percentage of request)"
        : $"{resource} resource";

    private static ReplicaProposal Propose(
        MetricTarget target, (string Resource, string Container) of, MetricReading reading, ReplicaCalculator by)
    {
        ReplicaProposal? unread = ReadFailure(reading, $"unable to get metrics for resource {of.Resource}");
        return target switch
        {
            { AverageValue: { } average } =>
                (unread ?? by.ByAverage(reading, average, of.Resource)).Within($"failed to get {of.Resource} usage"),
            { AverageUtilization: { } percent } =>
                (unread ?? by.ByUtilization(reading, percent, of.Resource, of.Container))
                    .Within($"failed to get {of.Resource} utilization"),
            _ => ReplicaProposal.Failed("invalid resource metric source: neither an average utilization target nor an "
                + "average value (usage) target was set"),
        };
    }

    private static MetricResult OfPods(PodsMetricSource source, MetricReading reading, ReplicaCalculator by)
    {
        ReplicaProposal found = ReadFailure(reading, $"unable to get metric {source.Metric.Name}")
            ?? by.ByAverage(reading, source.Target.AverageValue.GetValueOrDefault(), "");
        return new(found, $"pods metric {source.Metric.Name}", "pods", new()
        {
            Pods = new() { Metric = source.Metric, Current = found.Current },
        });
    }

    private static MetricResult OfObject(ObjectMetricSource source, MetricReading reading, ReplicaCalculator by)
    {
        (string name, CrossVersionObjectReference described) = (source.Metric.Name, source.DescribedObject);
        ReplicaProposal? unread =
            ReadFailure(reading, $"unable to get metric {name} on {described.Kind} {described.Name}");
        ReplicaProposal found = source.Target switch
        {
            { Type: "Value", Value: { } value } => unread ?? by.ByValue(reading.Milli, value),
            { Type: "AverageValue", AverageValue: { } share } =>
                (unread ?? by.ByShare(reading.Milli, share)).Within($"failed to get {name} object metric"),
            _ => NoTarget("object"),
        };
        string shown = source.Target.Type == "Value" ? $"{described.Kind} metric {name}" : ExternalName(source.Metric);
        return new(found, shown, "object", new()
        {
            Object = new() { Metric = source.Metric, DescribedObject = described, Current = found.Current },
        });
    }

    private static MetricResult OfExternal(ExternalMetricSource source, MetricReading reading, ReplicaCalculator by)
    {
        string name = source.Metric.Name;
        ReplicaProposal? unread = ReadFailure(reading, $"unable to get external metric {name}");
        ReplicaProposal found = source.Target switch
        {
            { AverageValue: { } share } => unread ?? by.ByShare(reading.Milli, share),
            { Value: { } value } => unread ?? by.ByValue(reading.Milli, value),
            _ => NoTarget("external"),
        };
        return new(found, ExternalName(source.Metric), $"{name} external", new()
        {
            External = new() { Metric = source.Metric, Current = found.Current },
        });
    }

    /// <summary>Upstream prints the selector's Go structure.</summary>
    private static string ExternalName(MetricIdentifier metric) =>
        $"external metric {metric.Name}({(metric.Selector is { } selector ? LabelSelectors.Write(selector) : "nil")})";

    private static ReplicaProposal NoTarget(string type) =>
        ReplicaProposal.Failed(
            $"invalid {type} metric source: neither a value target nor an average value target was set");

    private static ReplicaProposal? ReadFailure(MetricReading reading, string what) =>
        reading.Error is { } error ? ReplicaProposal.Failed($"{what}: {error}") : null;
}
