using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// A pod's affinity and spread rules can refer to "pods with my value of this label". The values are written into the
/// selectors here, where the scheduler reads them (kubernetes, pkg/registry/core/pod/strategy.go: mutatePodAffinity,
/// mutateTopologySpreadConstraints).
/// </summary>
internal static class MatchLabelKeysRule
{
    public static void Apply(Pod pod)
    {
        Dictionary<string, string> labels = pod.Metadata.Labels ?? [];
        foreach (PodAffinityTerm term in TermsOf(pod.Spec.Affinity))
        {
            Add(term.LabelSelector, term.MatchLabelKeys, "In", labels);
            Add(term.LabelSelector, term.MismatchLabelKeys, "NotIn", labels);
        }

        foreach (TopologySpreadConstraint constraint in pod.Spec.TopologySpreadConstraints ?? [])
        {
            Add(constraint.LabelSelector, constraint.MatchLabelKeys, "In", labels);
        }
    }

    private static IEnumerable<PodAffinityTerm> TermsOf(Affinity? affinity) =>
    [
        .. affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
        .. Unweighted(affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution),
        .. affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
        .. Unweighted(affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution),
    ];

    private static IEnumerable<PodAffinityTerm> Unweighted(List<WeightedPodAffinityTerm>? terms) =>
        (terms ?? []).Select(static term => term.PodAffinityTerm);

    /// <param name="selector">Null selects nothing; then the keys are ignored.</param>
    /// <param name="keys">Keys that the pod lacks are ignored.</param>
    /// <param name="relation">In or NotIn.</param>
    private static void Add(
        LabelSelector? selector, List<string>? keys, string relation, Dictionary<string, string> labels)
    {
        foreach (string key in keys ?? [])
        {
            if (selector is not null && labels.TryGetValue(key, out string? value))
            {
                (selector.MatchExpressions ??= []).Add(
                    new LabelSelectorRequirement { Key = key, Operator = relation, Values = [value] });
            }
        }
    }
}
