using Keelson.Objects.AutoscalingV2;

namespace Keelson.Objects.Columns;

/// <summary>An autoscaler's metrics, current and target: "cpu: 20%/80%".</summary>
internal static class MetricText
{
    private const int ShownMax = 2;

    public static string Of(List<MetricSpec>? metrics, List<MetricStatus>? found) => metrics is not { Count: > 0 }
        ? CellText.None
        : CellText.JoinSome(
            [.. metrics.Select((metric, index) => Of(metric, found?.ElementAtOrDefault(index)))], ShownMax, ", ");

    /// <summary>Version 1 only has CPU utilization.</summary>
    public static string OfProcessors(int? target, int? found) =>
        target is null ? CellText.None : $"cpu: {Percent(found)}/{Percent(target)}";

    private static string Percent(int? value) =>
        value is { } known ? string.Create(CultureInfo.InvariantCulture, $"{known}%") : CellText.Unknown;

    private static string Of(MetricSpec metric, MetricStatus? found) => metric switch
    {
        { Type: "External", External.Target: var target } => Amount(target, found?.External?.Current),
        { Type: "Object", Object.Target: var target } => Amount(target, found?.Object?.Current),
        { Type: "Pods", Pods.Target: var target } =>
            $"{Text(found?.Pods?.Current.AverageValue)}/{Text(target.AverageValue)}",
        { Type: "Resource", Resource: { } resource } =>
            $"{resource.Name}: {Ratio(resource.Target, found?.Resource?.Current)}",
        { Type: "ContainerResource", ContainerResource: { } resource } =>
            $"{resource.Name}: {Ratio(resource.Target, found?.ContainerResource?.Current)}",
        _ => "<unknown type>",
    };

    private static string Amount(MetricTarget target, MetricValueStatus? found) => target.AverageValue is { } average
        ? $"{Text(found?.AverageValue)}/{average} (avg)"
        : $"{Text(found?.Value)}/{Text(target.Value)}";

    private static string Ratio(MetricTarget target, MetricValueStatus? found) => target.AverageValue is { } average
        ? $"{Text(found?.AverageValue)}/{average}"
        : $"{Percent(found?.AverageUtilization)}/"
            + (target.AverageUtilization is { } wanted ? Percent(wanted) : "<auto>");

    private static string Text(Quantity? value) => value?.ToString() ?? CellText.Unknown;
}
