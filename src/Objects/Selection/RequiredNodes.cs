using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Selection;

/// <summary>
/// The nodes that a pod requires, by its node selector and its node affinity (component-helpers,
/// scheduling/corev1/nodeaffinity).
/// </summary>
internal sealed class RequiredNodes
{
    private readonly Dictionary<string, string> _labels;
    private readonly NodeTerm[]? _terms;

    public RequiredNodes(PodSpec spec)
    {
        _labels = spec.NodeSelector ?? [];
        _terms = spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution is { } required
            ? [.. (required.NodeSelectorTerms ?? []).Select(static term => new NodeTerm(term))]
            : null;
    }

    /// <summary>Every label of the selector, and at least one of the terms, if there are any.</summary>
    public bool Has(Node node) =>
        _labels.All(label => node.Metadata.Labels?.GetValueOrDefault(label.Key) == label.Value)
        && (_terms is null || Array.Exists(_terms, term => term.Matches(node)));
}
