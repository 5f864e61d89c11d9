using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>What a job's policy says of a failed pod (kubernetes, pkg/controller/job/pod_failure_policy.go).</summary>
internal static class PodFailureRules
{
    public const string FailIndex = "FailIndex";
    public const string FailJob = "FailJob";
    public const string Ignore = "Ignore";

    /// <summary>The first rule that matches. Without one, the failure counts.</summary>
    /// <returns>What to do, and why.</returns>
    public static (string Action, string Reason) Match(PodFailurePolicy? policy, Pod pod)
    {
        List<PodFailurePolicyRule> rules = policy?.Rules ?? [];
        for (int index = 0; index < rules.Count; index++)
        {
            if (ReasonOf(rules[index], pod) is { } reason)
            {
                return (rules[index].Action, $"{reason} matching {rules[index].Action} rule at index {index}");
            }
        }

        return ("Count", "");
    }

    private static string? ReasonOf(PodFailurePolicyRule rule, Pod pod)
    {
        string name = $"{pod.Metadata.Namespace}/{pod.Metadata.Name}";
        if (rule.OnExitCodes is { } codes)
        {
            ContainerStatus? failed = (pod.Status.ContainerStatuses ?? [])
                .Concat(pod.Status.InitContainerStatuses ?? []).FirstOrDefault(container => IsMatch(codes, container));
            return failed?.State.Terminated is { ExitCode: var code }
                ? $"Container {failed.Name} for pod {name} failed with exit code {code}"
                : null;
        }

        return rule.OnPodConditions?.Find(pattern => IsMatch(pattern, pod)) is { } condition
            ? $"Pod {name} has condition {condition.Type}"
            : null;
    }

    private static bool IsMatch(PodFailurePolicyOnExitCodesRequirement rule, ContainerStatus container) =>
        (rule.ContainerName is null || rule.ContainerName == container.Name)
        && container.State.Terminated is { ExitCode: not 0 and var code }
        && rule.Values?.Contains(code) == (rule.Operator == "In");

    private static bool IsMatch(PodFailurePolicyOnPodConditionsPattern pattern, Pod pod) =>
        pod.Status.Conditions?.Exists(
            condition => condition.Type == pattern.Type && condition.Status == pattern.Status) == true;
}
