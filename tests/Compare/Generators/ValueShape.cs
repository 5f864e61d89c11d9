using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Objects.Tables;

namespace Keelson.Compare.Generators;

/// <summary>What a value may be, according to a kind's description or a custom resource's schema.</summary>
internal sealed record ValueShape(FieldType Type)
{
    public FieldShape Form { get; init; }

    /// <summary>The elements of a list or a map.</summary>
    public ValueShape? Item { get; init; }

    public Dictionary<string, ValueShape> Fields { get; init; } = [];

    public bool IsRequired { get; init; }

    /// <summary>It belongs to a feature that is off.</summary>
    public bool IsDisabled { get; init; }

    public bool IsAlwaysWritten { get; init; }

    /// <summary>The field by which strategic merge patches match a list's elements.</summary>
    public string? PatchKey { get; init; }

    /// <summary>Values that mean something here.</summary>
    public List<JsonNode> Known { get; } = [];

    /// <summary>A value and all its parts that the shape describes, with their shapes.</summary>
    public IEnumerable<(JsonNode Node, ValueShape Shape)> Walk(JsonNode node) => node.Children()
        .SelectMany(child => ShapeOf(child)?.Walk(child) ?? [])
        .Prepend((node, this));

    private ValueShape? ShapeOf(JsonNode child) =>
        Item ?? (child.Parent is JsonObject ? Fields.GetValueOrDefault(child.GetPropertyName()) : null);
}
