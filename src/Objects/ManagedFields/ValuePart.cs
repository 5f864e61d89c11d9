using System.Text.Json;

namespace Keelson.Objects.ManagedFields;

/// <summary>A field of an object, or an item of a list.</summary>
/// <param name="Name">The name of the field; null for an item.</param>
/// <param name="Type">How that is split further.</param>
internal sealed record ValuePart(string Step, string? Name, JsonElement Value, MergeType Type)
{
    /// <summary>All items with these keys, if there are several. They are owned as one value.</summary>
    public IReadOnlyList<JsonElement>? Duplicates { get; init; }
}
