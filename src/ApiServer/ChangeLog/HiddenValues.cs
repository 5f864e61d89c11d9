using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Takes the values out of a Secret before it is recorded, so that an overwritten password is really gone. Not even a
/// hash is kept: short values could be guessed from it. Annotations are hidden too, since tools copy the data there.
/// </summary>
internal static class HiddenValues
{
    private const string Hidden = "(hidden)";
    private const string Changed = "(hidden, changed)";

    public static ObjectStates Of(ObjectStates secret)
    {
        (JsonNode? before, JsonNode? after) = (Parse(secret.Before), Parse(secret.After));
        Hide(before?["data"], after?["data"]);
        Hide(before?["stringData"], after?["stringData"]);
        Hide(before?["metadata"]?["annotations"], after?["metadata"]?["annotations"]);
        return new ObjectStates(Write(before), Write(after));
    }

    private static void Hide(JsonNode? before, JsonNode? after)
    {
        foreach (string key in KeysOf(after))
        {
            after![key] = before?[key] is { } old && !JsonNode.DeepEquals(old, after[key]) ? Changed : Hidden;
        }

        foreach (string key in KeysOf(before))
        {
            before![key] = Hidden;
        }
    }

    private static string[] KeysOf(JsonNode? map) => [.. map?.AsObject().Select(static pair => pair.Key) ?? []];

    private static JsonNode? Parse(ReadOnlyMemory<byte> json) => json.IsEmpty ? null : JsonNode.Parse(json.Span);

    private static byte[] Write(JsonNode? node)
    {
        using var output = new MemoryStream();
        using (var writer = new Utf8JsonWriter(output))
        {
            node?.WriteTo(writer);
        }

        return output.ToArray();
    }
}
