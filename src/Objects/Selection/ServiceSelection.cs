namespace Keelson.Objects.Selection;

/// <summary>Which pods and workloads a Service means, as the status and the dashboard must both see it.</summary>
internal static class ServiceSelection
{
    /// <summary>A StatefulSet labels each pod with the pod's name, which its template does not have.</summary>
    /// <param name="selector">The Service's.</param>
    /// <param name="kind">Of a pod, or of a workload.</param>
    /// <param name="name">Of that pod or workload.</param>
    /// <param name="labels">The pod's, or those of the workload's template.</param>
    public static bool Selects(
        IReadOnlyDictionary<string, string> selector,
        string kind,
        string name,
        IReadOnlyDictionary<string, string> labels) =>
        selector.All(pair => kind == "StatefulSet" && pair.Key == WellKnown.StatefulPodLabel
            ? pair.Value.StartsWith($"{name}-", StringComparison.Ordinal)
            : labels.GetValueOrDefault(pair.Key) == pair.Value);
}
