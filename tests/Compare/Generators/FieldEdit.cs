using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>A change of one field.</summary>
/// <param name="Parent">The JSON pointer of the object that has the field.</param>
/// <param name="Value">Null removes the field.</param>
internal sealed record FieldEdit(string Parent, string Name, JsonNode? Value)
{
    public string Pointer => $"{Parent}/{Name}";

    /// <summary>Returns a changed copy.</summary>
    public JsonObject ApplyTo(JsonObject original)
    {
        JsonNode copy = original.DeepClone();
        JsonNode parent = copy.Tree().First(node => node is JsonObject && node.Pointer() == Parent);
        parent[Name].Detach();
        if (Value is not null)
        {
            parent[Name] = Value.DeepClone();
        }

        return copy.AsObject();
    }

    public JsonArray ToJsonPatch() =>
    [
        Value is null
            ? new JsonObject { ["op"] = "remove", ["path"] = Pointer }
            : new JsonObject { ["op"] = "add", ["path"] = Pointer, ["value"] = Value.DeepClone() },
    ];
}
