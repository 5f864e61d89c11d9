using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Selection;

/// <summary>Conditions on a node, all of which must hold. A term without conditions matches no node.</summary>
internal sealed class NodeTerm
{
    private readonly LabelRequirement[] _labels;
    private readonly LabelRequirement[] _names;

    public NodeTerm(NodeSelectorTerm term)
    {
        _labels = [.. (term.MatchExpressions ?? []).Select(Read)];
        // metadata.name is the only field that the API accepts.
        _names = [.. (term.MatchFields ?? []).Select(Read)];
    }

    public bool Matches(Node node) =>
        _labels.Length + _names.Length > 0
        && Array.TrueForAll(_labels, label => label.Matches(node.Metadata.Labels))
        && Array.TrueForAll(_names, name => name.Matches(node.Metadata.Name));

    private static LabelRequirement Read(NodeSelectorRequirement requirement) => new(
        requirement.Key,
        requirement.Operator switch
        {
            "Gt" => LabelOperator.GreaterThan,
            "Lt" => LabelOperator.LessThan,
            _ => Enum.Parse<LabelOperator>(requirement.Operator),
        },
        requirement.Values ?? []);
}
