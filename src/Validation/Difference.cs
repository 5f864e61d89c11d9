using System.Text;
using System.Text.Json;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Validation;

/// <summary>
/// Lists the differing fields of two values, one per line. Upstream prints Go structures here, in a format that it
/// declares unstable.
/// </summary>
internal static class Difference
{
    public static string Describe<T>(T before, T after, JsonValueWriter<T> write)
    {
        using JsonDocument old = Read(before, write);
        using JsonDocument changed = Read(after, write);
        var lines = new StringBuilder();
        Compare("", old.RootElement, changed.RootElement, lines);
        return lines.ToString();
    }

    private static JsonDocument Read<T>(T value, JsonValueWriter<T> write)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output), value);
        return JsonDocument.Parse(output.Written.ToArray(), new() { MaxDepth = JsonObjectReader.DepthMax });
    }

    private static void Compare(string path, JsonElement? before, JsonElement? after, StringBuilder lines)
    {
        if (before is { ValueKind: JsonValueKind.Object } old && after is { ValueKind: JsonValueKind.Object } changed)
        {
            CompareObjects(path, old, changed, lines);
        }
        else if (before is { ValueKind: JsonValueKind.Array } oldList
            && after is { ValueKind: JsonValueKind.Array } list && oldList.GetArrayLength() == list.GetArrayLength())
        {
            int index = 0;
            foreach ((JsonElement left, JsonElement right) in oldList.EnumerateArray().Zip(list.EnumerateArray()))
            {
                Compare($"{path}[{index++}]", left, right, lines);
            }
        }
        else if (before?.GetRawText() != after?.GetRawText())
        {
            Write('-', path, before, lines);
            Write('+', path, after, lines);
        }
    }

    private static void CompareObjects(string path, JsonElement before, JsonElement after, StringBuilder lines)
    {
        // A dictionary, because looking up a property in a JsonElement is a linear search.
        Dictionary<string, JsonElement> old = Members(before);
        Dictionary<string, JsonElement> changed = Members(after);
        foreach (string name in old.Keys.Union(changed.Keys))
        {
            Compare(
                path.Length == 0 ? name : $"{path}.{name}",
                old.TryGetValue(name, out JsonElement left) ? left : null,
                changed.TryGetValue(name, out JsonElement right) ? right : null,
                lines);
        }
    }

    private static Dictionary<string, JsonElement> Members(JsonElement value) =>
        value.EnumerateObject().ToDictionary(static member => member.Name, static member => member.Value);

    private static void Write(char sign, string path, JsonElement? value, StringBuilder lines)
    {
        if (value is { } shown)
        {
            lines.Append(CultureInfo.InvariantCulture, $"{sign} {path}: {shown.GetRawText()}\n");
        }
    }
}
