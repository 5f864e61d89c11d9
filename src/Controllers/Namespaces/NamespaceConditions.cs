using Keelson.Controllers.Kinds;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Namespaces;

/// <summary>
/// Reports what a deleted namespace waits for, in upstream's words (kubernetes,
/// pkg/controller/namespace/deletion/status_condition_utils.go).
/// </summary>
internal static class NamespaceConditions
{
    private const string ContentFailure = "NamespaceDeletionContentFailure";

    /// <summary>The message about what could not be deleted; null if there is none.</summary>
    public static string? FailureOf(Namespace ns) =>
        ns.Status.Conditions?.Find(static condition => condition is { Type: ContentFailure, Status: "True" })?.Message;

    /// <param name="before">The conditions so far.</param>
    /// <param name="content">What is still in the namespace.</param>
    /// <param name="failure">Why something could not be deleted; null if nothing went wrong.</param>
    public static List<NamespaceCondition> Of(
        List<NamespaceCondition> before,
        IReadOnlyCollection<KubernetesObject> content,
        string? failure,
        DateTimeOffset now)
    {
        string resources = string.Join(", ", content.GroupBy(static value => KindKeys.ResourceOf(value.Kind))
            .Select(static kind => $"{kind.Key}. has {kind.Count()} resource instances").Order(StringComparer.Ordinal));
        string finalizers = string.Join(", ", content.SelectMany(static value => value.Metadata.Finalizers ?? [])
            .GroupBy(static name => name)
            .Select(static name => $"{name.Key} in {name.Count()} resource instances").Order(StringComparer.Ordinal));
        return
        [
            Choose(before, now, "NamespaceDeletionDiscoveryFailure", isTrue: false,
                ("ResourcesDiscovered", "All resources successfully discovered")),
            Choose(before, now, "NamespaceDeletionGroupVersionParsingFailure", isTrue: false,
                ("ParsedGroupVersions", "All legacy kube types successfully parsed")),
            Choose(before, now, ContentFailure, isTrue: failure is not null, failure is null
                ? ("ContentDeleted", "All content successfully deleted, may be waiting on finalization")
                : ("ContentDeletionFailed", $"Failed to delete all resource types, 1 remaining: {failure}")),
            Choose(before, now, "NamespaceContentRemaining", isTrue: content.Count > 0, content.Count == 0
                ? ("ContentRemoved", "All content successfully removed")
                : ("SomeResourcesRemain", $"Some resources are remaining: {resources}")),
            finalizers.Length == 0
                ? Choose(before, now, "NamespaceFinalizersRemaining", isTrue: false,
                    ("ContentHasNoFinalizers", "All content-preserving finalizers finished"))
                : Choose(before, now, "NamespaceFinalizersRemaining", isTrue: true,
                    ("SomeFinalizersRemain", $"Some content in the namespace has finalizers remaining: {finalizers}")),
        ];
    }

    private static NamespaceCondition Choose(
        List<NamespaceCondition> before,
        DateTimeOffset now,
        string type,
        bool isTrue,
        (string Reason, string Message) why)
    {
        string status = isTrue ? "True" : "False";
        NamespaceCondition? old = before.Find(condition => condition.Type == type);
        return new NamespaceCondition
        {
            Type = type,
            Status = status,
            Reason = why.Reason,
            Message = why.Message,
            LastTransitionTime = old?.Status == status ? old.LastTransitionTime : now,
        };
    }
}
