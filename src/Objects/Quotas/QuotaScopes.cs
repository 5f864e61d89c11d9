using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Quotas;

/// <summary>
/// Which objects a quota with scopes counts: pods and volume claims that are in all of them (kubernetes,
/// pkg/quota/v1/evaluator/core: podMatchesScopeFunc, pvcMatchesScopeFunc).
/// </summary>
internal static class QuotaScopes
{
    public static bool Cover(ResourceQuotaSpec quota, KubernetesObject value) =>
        (quota.Scopes ?? []).TrueForAll(scope => IsIn(value, scope, "Exists", null))
        && (quota.ScopeSelector?.MatchExpressions ?? [])
            .TrueForAll(requirement => IsIn(value, requirement.ScopeName, requirement.Operator, requirement.Values));

    private static bool IsIn(KubernetesObject value, string scope, string test, List<string>? names) =>
        (value, scope) switch
        {
            (Pod pod, "Terminating") => pod.Spec.ActiveDeadlineSeconds >= 0,
            (Pod pod, "NotTerminating") => pod.Spec.ActiveDeadlineSeconds is not >= 0,
            (Pod pod, "BestEffort") => QosClass.Of(pod.Spec) == "BestEffort",
            (Pod pod, "NotBestEffort") => QosClass.Of(pod.Spec) != "BestEffort",
            (Pod pod, "PriorityClass") => Match([pod.Spec.PriorityClassName], test, names),
            (Pod pod, "CrossNamespacePodAffinity") => TermsOf(pod.Spec.Affinity)
                .Any(static term => term.Namespaces is { Count: > 0 } || term.NamespaceSelector is not null),
            (PersistentVolumeClaim claim, "VolumeAttributesClass") => Match(ClassesOf(claim), test, names),
            _ => false,
        };

    /// <param name="classes">The classes of an object; one that matches is enough.</param>
    private static bool Match(string?[] classes, string test, List<string>? names) =>
        classes.Where(static name => !string.IsNullOrEmpty(name)).DefaultIfEmpty().Any(name => test switch
        {
            "Exists" => name is not null,
            "DoesNotExist" => name is null,
            "In" => name is not null && names?.Contains(name) == true,
            "NotIn" => name is null || names?.Contains(name) != true,
            _ => false,
        });

    private static string?[] ClassesOf(PersistentVolumeClaim claim) =>
    [
        claim.Spec.VolumeAttributesClassName, claim.Status.CurrentVolumeAttributesClassName,
        claim.Status.ModifyVolumeStatus?.TargetVolumeAttributesClassName,
    ];

    private static IEnumerable<PodAffinityTerm> TermsOf(Affinity? affinity) =>
    [
        .. affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
        .. affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
        .. (affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Concat(affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Select(static weighted => weighted.PodAffinityTerm),
    ];
}
