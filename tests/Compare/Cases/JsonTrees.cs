using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.Compare.Cases;

/// <summary>Reads JSON whose form is not known.</summary>
internal static class JsonTrees
{
    private static readonly JsonSerializerOptions Plain =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Text(this JsonNode? node) => node?.ToJsonString(Plain) ?? "null";

    /// <summary>The value at a path with dots; null if there is none.</summary>
    public static JsonNode? At(this JsonNode? node, string path) =>
        path.Split('.').Aggregate(node, static (parent, name) => (parent as JsonObject)?[name]);

    public static string TextAt(this JsonNode? node, string path) => node.At(path)?.ToString() ?? "";

    public static IEnumerable<JsonNode> Children(this JsonNode? node) => (node switch
    {
        JsonObject members => members.Select(static member => member.Value),
        JsonArray items => items,
        _ => [],
    }).OfType<JsonNode>();

    /// <summary>The node and all below it, parents first.</summary>
    public static List<JsonNode> Tree(this JsonNode? node)
    {
        List<JsonNode> nodes = node is null ? [] : [node];
        for (int index = 0; index < nodes.Count; index++)
        {
            nodes.AddRange(nodes[index].Children());
        }

        return nodes;
    }

    public static void Detach(this JsonNode? node)
    {
        (node?.Parent as JsonArray)?.Remove(node);
        (node?.Parent as JsonObject)?.Remove(node!.GetPropertyName());
    }

    /// <summary>The JSON pointer of RFC 6901.</summary>
    public static string Pointer(this JsonNode node) => node.Parent switch
    {
        null => "",
        JsonArray list => $"{list.Pointer()}/{node.GetElementIndex()}",
        var parent => $"{parent.Pointer()}/{node.GetPropertyName().Replace("~", "~0").Replace("/", "~1")}",
    };
}
