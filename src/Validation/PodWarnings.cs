using Keelson.Objects.CoreV1;
using Keelson.Validation.Pods;
using Keelson.Validation.Warnings;

namespace Keelson.Objects.Warnings;

/// <summary>Warnings about pods and pod templates (kubernetes, pkg/api/pod/warnings.go).</summary>
internal static class PodWarnings
{
    private const string NoPod = "a null labelSelector results in matching no pod";
    private const string UseSysctls = "non-functional in v1.11+; use the \"sysctls\" field instead";

    private static readonly (string Key, string Text)[] OldAnnotations =
    [
        ("scheduler.alpha.kubernetes.io/critical-pod",
            "non-functional in v1.16+; use the \"priorityClassName\" field instead"),
        ("security.alpha.kubernetes.io/sysctls", UseSysctls),
        ("security.alpha.kubernetes.io/unsafe-sysctls", UseSysctls),
    ];

    public static IEnumerable<string> Of(Pod pod) =>
    [
        .. OfAnnotations(
            pod.Spec,
            pod.Metadata.Annotations ?? [],
            FieldPath.Of("metadata", "annotations"),
            skipsAppArmor: pod.Spec.Os?.Name == "windows"),
        .. Of(pod.Spec, FieldPath.Of("spec")),
    ];

    public static IEnumerable<string> Of(PodTemplateSpec? template, FieldPath field) => template is null ? [] :
    [
        .. OfAnnotations(
            template.Spec, template.Metadata.Annotations ?? [], field.Child("metadata").Child("annotations")),
        .. Of(template.Spec, field.Child("spec")),
    ];

    private static IEnumerable<string> OfAnnotations(
        PodSpec spec, Dictionary<string, string> annotations, FieldPath field, bool skipsAppArmor = false) =>
        OldAnnotations.Where(old => annotations.ContainsKey(old.Key))
            .Concat(ProfileAnnotationRules.FindOld(spec, annotations))
            .Where(old => !skipsAppArmor
                || !old.Key.StartsWith(ProfileAnnotationRules.AppArmor, StringComparison.Ordinal))
            .Select(old => $"{field.Key(old.Key)}: {old.Text}");

    private static IEnumerable<string> Of(PodSpec spec, FieldPath field) =>
    [
        .. OfScheduling(spec, field),
        .. (spec.Volumes ?? []).SelectMany(
            (volume, index) => VolumeWarnings.Of(volume, field.Child("volumes").At(index))),
        .. (spec.Volumes ?? []).SelectMany(FileWarnings.Of),
        .. OfNames(spec, field),
        .. VolumeWarnings.OfAmount(spec.Overhead, "memory", field.Child("overhead")),
        .. VolumeWarnings.OfAmount(spec.Overhead, "ephemeral-storage", field.Child("overhead")),
        .. PodContainers.Of(spec, field).SelectMany(entry => ContainerWarnings.Of(entry.Container, entry.Field)),
        .. PortWarnings.Of(spec, field),
        .. spec.TerminationGracePeriodSeconds < 0
            ? [$"{field.Child("terminationGracePeriodSeconds")}: must be >= 0; negative values are invalid and will be "
                + "treated as 1"]
            : Array.Empty<string>(),
        .. spec.Affinity is { } affinity ? OfPods(affinity, field.Child("affinity")) : [],
        .. AddressWarnings.Of(spec.DnsConfig?.Nameservers, field.Child("dnsConfig").Child("nameservers")),
        .. (spec.HostAliases ?? []).SelectMany(
            (alias, index) => AddressWarnings.Of(alias.Ip, field.Child("hostAliases").At(index).Child("ip"))),
    ];

    /// <summary>Warnings about node selectors, affinity and topology spread constraints.</summary>
    private static IEnumerable<string> OfScheduling(PodSpec spec, FieldPath field)
    {
        foreach (string label in (spec.NodeSelector ?? []).Keys)
        {
            if (NodeLabelWarnings.Find(label) is { } text)
            {
                yield return $"{field.Child("nodeSelector").Key(label)}: {text}";
            }
        }

        foreach (string warning in OfNodes(spec.Affinity?.NodeAffinity, field.Child("affinity").Child("nodeAffinity")))
        {
            yield return warning;
        }

        for (int index = 0; index < (spec.TopologySpreadConstraints?.Count ?? 0); index++)
        {
            TopologySpreadConstraint constraint = spec.TopologySpreadConstraints![index];
            FieldPath path = field.Child("topologySpreadConstraints").At(index);
            if (NodeLabelWarnings.Find(constraint.TopologyKey) is { } text)
            {
                yield return $"{path.Child("topologyKey")}: {constraint.TopologyKey} is {text}";
            }

            if (constraint.LabelSelector is null)
            {
                yield return $"{path.Child("labelSelector")}: {NoPod}";
            }
        }
    }

    private static IEnumerable<string> OfNodes(NodeAffinity? affinity, FieldPath field)
    {
        if (affinity is null)
        {
            return [];
        }

        FieldPath required = field.Child("requiredDuringSchedulingIgnoredDuringExecution").Child("nodeSelectorTerms");
        FieldPath preferred = field.Child("preferredDuringSchedulingIgnoredDuringExecution");
        return
        [
            .. (affinity.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? []).SelectMany(
                (term, index) => NodeLabelWarnings.Of(term, false, required.At(index))),
            .. (affinity.PreferredDuringSchedulingIgnoredDuringExecution ?? []).SelectMany(
                (term, index) => NodeLabelWarnings.Of(
                    term.Preference, true, preferred.At(index).Child("preference"))),
        ];
    }

    /// <summary>Duplicate hosts and secrets.</summary>
    private static IEnumerable<string> OfNames(PodSpec spec, FieldPath field)
    {
        if (spec is { HostAliases: null, ImagePullSecrets: null })
        {
            return [];
        }

        List<string> hosts = (spec.HostAliases ?? []).ConvertAll(static alias => alias.Ip);
        List<string> secrets = (spec.ImagePullSecrets ?? []).ConvertAll(static secret => secret.Name);
        return
        [
            .. Repeated(hosts).Select(index =>
                $"{field.Child("hostAliases").At(index).Child("ip")}: duplicate ip {GoStrings.Quote(hosts[index])}"),
            .. Repeated(secrets).Select(
                index => $"{SecretAt(index)}: duplicate name {GoStrings.Quote(secrets[index])}"),
            .. Enumerable.Range(0, secrets.Count).Where(index => secrets[index].Length == 0)
                .Select(index => $"{SecretAt(index)}: invalid empty name \"\""),
        ];

        FieldPath SecretAt(int index) => field.Child("imagePullSecrets").At(index).Child("name");
    }

    private static List<int> Repeated(List<string> names)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        return [.. Enumerable.Range(0, names.Count).Where(index => !seen.Add(names[index]))];
    }

    private static IEnumerable<string> OfPods(Affinity affinity, FieldPath field) =>
    [
        .. OfAffinity(affinity.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution,
            affinity.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution,
            field.Child("podAffinity")),
        .. OfAffinity(affinity.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution,
            affinity.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution,
            field.Child("podAntiAffinity")),
    ];

    private static IEnumerable<string> OfAffinity(
        List<PodAffinityTerm>? required, List<WeightedPodAffinityTerm>? preferred, FieldPath field)
    {
        FieldPath all = field.Child("requiredDuringSchedulingIgnoredDuringExecution");
        FieldPath some = field.Child("preferredDuringSchedulingIgnoredDuringExecution");
        return
        [
            .. (required ?? []).SelectMany((term, index) => OfSelector(term, all.At(index))),
            .. (preferred ?? []).SelectMany(
                (term, index) => OfSelector(term.PodAffinityTerm, some.At(index).Child("podAffinityTerm"))),
        ];
    }

    private static IEnumerable<string> OfSelector(PodAffinityTerm term, FieldPath field) =>
        term.LabelSelector is null ? [$"{field.Child("labelSelector")}: {NoPod}"] : [];
}
