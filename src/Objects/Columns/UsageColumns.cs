using Keelson.Objects.MetricsV1beta1;

namespace Keelson.Objects.Columns;

internal static class UsageColumns
{
    public static string Cpu(Dictionary<string, Quantity>? usage) => Sum([usage], "cpu");

    public static string Cpu(List<ContainerMetrics>? containers) => Sum(UsagesOf(containers), "cpu");

    public static string Memory(Dictionary<string, Quantity>? usage) => Sum([usage], "memory");

    public static string Memory(List<ContainerMetrics>? containers) => Sum(UsagesOf(containers), "memory");

    public static string Window(Duration window) => window.ToString();

    private static IEnumerable<Dictionary<string, Quantity>?> UsagesOf(List<ContainerMetrics>? containers) =>
        (containers ?? []).Select(static metrics => metrics.Usage);

    private static string Sum(IEnumerable<Dictionary<string, Quantity>?> usages, string resource) =>
        usages.Select(usage => usage?.GetValueOrDefault(resource) ?? default).DefaultIfEmpty().Aggregate(Quantity.Add)
            .ToString();
}
