using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>
/// A pod's quality of service class: a node under memory pressure evicts BestEffort pods first and Guaranteed ones last
/// (kubernetes, pkg/apis/core/v1/helper/qos/qos.go).
/// </summary>
public static class QosClass
{
    /// <summary>The resources that determine the class.</summary>
    private static readonly string[] Resources = ["cpu", "memory"];

    /// <summary>"Guaranteed", "Burstable" or "BestEffort".</summary>
    public static string Of(PodSpec pod)
    {
        // Resources of the whole pod take precedence over those of its containers.
        List<ResourceRequirements> all = pod.Resources is { Requests.Count: > 0 } or { Limits.Count: > 0 }
            ? [pod.Resources]
            : [.. (pod.InitContainers ?? []).Concat(pod.Containers ?? []).Select(container => container.Resources)];
        return all.TrueForAll(static requirements => Resources.All(name => IsGuaranteed(requirements, name)))
                ? "Guaranteed"
            : all.Exists(static requirements =>
                Resources.Any(name => IsNamed(requirements.Requests, name) || IsNamed(requirements.Limits, name)))
            ? "Burstable"
            : "BestEffort";
    }

    /// <summary>Request and limit are equal.</summary>
    private static bool IsGuaranteed(ResourceRequirements resources, string name) =>
        IsNamed(resources.Limits, name) && IsNamed(resources.Requests, name)
        && resources.Limits![name] == resources.Requests![name];

    private static bool IsNamed(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.TryGetValue(name, out Quantity amount) == true && !amount.IsZero;
}
