using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// Annotations that preceded fields of services and are still supported (kubernetes, pkg/apis/core/validation:
/// validateService).
/// </summary>
internal static class ServiceAnnotationRules
{
    private const string SourceRanges = "service.beta.kubernetes.io/load-balancer-source-ranges";

    private static readonly FieldPath Annotations = FieldPath.Of("metadata", "annotations");

    public static void Check(Service value, FieldFaults errors)
    {
        Dictionary<string, string> annotations = value.Metadata.Annotations ?? [];
        if (annotations.TryGetValue(WellKnown.TopologyModeAnnotation, out string? mode)
            && annotations.TryGetValue(WellKnown.TopologyHintsAnnotation, out string? hints)
            && mode != hints)
        {
            errors.Invalid(
                Annotations.Key(WellKnown.TopologyModeAnnotation),
                mode,
                $"must match annotations[{WellKnown.TopologyHintsAnnotation}] when both are specified");
        }

        if (annotations.TryGetValue(SourceRanges, out string? ranges)
            && value.Spec.LoadBalancerSourceRanges is not { Count: > 0 })
        {
            CheckRanges(ranges.Trim(), value.Spec.Type, Annotations.Key(SourceRanges), errors);
        }
    }

    private static void CheckRanges(string ranges, string type, FieldPath field, FieldFaults errors)
    {
        if (type != "LoadBalancer")
        {
            errors.Forbidden(field, ServiceRules.OnlyLoadBalancer);
        }

        foreach (string range in ranges.Length == 0 ? [] : ranges.Split(',', StringSplitOptions.TrimEntries))
        {
            errors.InvalidIf(field, range, NetworkRules.ValidateRange(range));
        }
    }
}
