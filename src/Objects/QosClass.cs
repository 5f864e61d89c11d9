using Keelson.Objects.CoreV1;
using Keelson.Objects.Defaults;

namespace Keelson.Objects;

/// <summary>
/// A pod's quality of service class: a node under memory pressure evicts BestEffort pods first and Guaranteed ones last
/// (kubernetes, pkg/apis/core/v1/helper/qos/qos.go).
/// </summary>
internal static class QosClass
{
    /// <summary>The resources that determine the class.</summary>
    private static readonly string[] Resources = ["cpu", "memory"];

    /// <summary>"Guaranteed", "Burstable" or "BestEffort".</summary>
    public static string Of(PodSpec pod)
    {
        // Resources of the whole pod take precedence over those of its containers.
        List<ResourceRequirements> all = PodRequests.HasPodLevel(pod)
            ? [pod.Resources!]
            : [.. (pod.InitContainers ?? []).Concat(pod.Containers ?? []).Select(container => container.Resources)];
        if (!all.Exists(IsAnyNamed))
        {
            return "BestEffort";
        }

        return Resources.All(name => IsGuaranteed(all, name)) ? "Guaranteed" : "Burstable";
    }

    private static bool IsAnyNamed(ResourceRequirements resources) =>
        Resources.Any(name => IsNamed(resources.Requests, name) || IsNamed(resources.Limits, name));

    /// <summary>Each has a limit, and the sums of requests and limits are equal.</summary>
    private static bool IsGuaranteed(List<ResourceRequirements> all, string name) =>
        all.TrueForAll(own => IsNamed(own.Limits, name))
        && Sum(all.Select(static own => own.Requests), name) == Sum(all.Select(static own => own.Limits), name);

    private static Quantity Sum(IEnumerable<Dictionary<string, Quantity>?> all, string name) =>
        all.Aggregate(default(Quantity), (sum, amounts) => IsNamed(amounts, name) ? sum + amounts![name] : sum);

    private static bool IsNamed(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.TryGetValue(name, out Quantity amount) == true && amount > default(Quantity);
}
