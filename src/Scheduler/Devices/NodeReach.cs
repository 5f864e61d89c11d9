using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Devices;

/// <summary>The nodes from which a device or an allocation can be used: one, those of a selector, or all.</summary>
internal sealed class NodeReach(string? name, NodeSelector? selector)
{
    private readonly NodeTerm[]? _terms =
        selector?.NodeSelectorTerms?.Select(static term => new NodeTerm(term)).ToArray();

    public string? Name { get; } = name is "" ? null : name;

    public NodeSelector? Selector => selector;

    public bool Has(Node node) => Name is not null
        ? Name == node.Metadata.Name
        : _terms is null || Array.Exists(_terms, term => term.Matches(node));
}
