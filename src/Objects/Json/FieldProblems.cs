using System.Text;
using System.Text.Json;

namespace Keelson.Objects.Json;

/// <summary>
/// Describes skipped properties with their paths. The decoder only records offsets; paths are computed here, on demand.
/// </summary>
internal static class FieldProblems
{
    /// <summary>One message per problem, in Kubernetes' words: <c>unknown field "spec.containers[0].nme"</c>.</summary>
    /// <param name="document">The decoded document.</param>
    /// <param name="problems">In the order of the document.</param>
    public static IReadOnlyList<string> Describe(ReadOnlySpan<byte> document, IEnumerable<FieldProblem> problems) =>
        Describe(document, problems, unknownBelow: "");

    /// <param name="unknownBelow">Unknown fields are left out unless their path begins with this.</param>
    internal static IReadOnlyList<string> Describe(
        ReadOnlySpan<byte> document, IEnumerable<FieldProblem> problems, string unknownBelow)
    {
        Dictionary<long, string> paths = Locate(document, [.. problems.Select(problem => problem.Offset)]);
        return
        [
            .. from problem in problems
               let path = paths[problem.Offset]
               where problem.IsDuplicate || path.StartsWith(unknownBelow, StringComparison.Ordinal)
               select $"{(problem.IsDuplicate ? "duplicate" : "unknown")} field \"{path}\"",
        ];
    }

    /// <summary>The path of the value at an offset.</summary>
    internal static string PathOf(ReadOnlySpan<byte> document, long offset) =>
        Locate(document, [offset]).GetValueOrDefault(offset, "");

    /// <summary>The paths of the properties whose names or values begin at the given offsets.</summary>
    private static Dictionary<long, string> Locate(ReadOnlySpan<byte> document, HashSet<long> offsets)
    {
        Dictionary<long, string> paths = [];
        // The path of the current token: a name or an index for each level.
        List<(string Name, int Index)> steps = [];
        var reader = new Utf8JsonReader(document, JsonObjectReader.OuterOptions);
        while (paths.Count < offsets.Count && reader.Read())
        {
            switch (reader.TokenType)
            {
                case JsonTokenType.PropertyName:
                    steps[^1] = (NameOf(reader), -1);
                    break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    steps.RemoveAt(steps.Count - 1);
                    break;
                default:
                    if (steps is [.., (_, >= 0) element])
                    {
                        steps[^1] = ("", element.Index + 1);
                    }

                    break;
            }

            if (offsets.Contains(reader.TokenStartIndex))
            {
                paths[reader.TokenStartIndex] = Join(steps);
            }

            if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
            {
                steps.Add(("", reader.TokenType == JsonTokenType.StartArray ? 0 : -1));
            }
        }

        return paths;
    }

    /// <summary>Unknown names were never decoded and may contain invalid UTF-8.</summary>
    private static string NameOf(in Utf8JsonReader reader) =>
        reader.ValueIsEscaped ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);

    private static string Join(List<(string Name, int Index)> steps)
    {
        var path = new StringBuilder();
        foreach ((string name, int index) in steps)
        {
            if (index >= 0)
            {
                path.Append(CultureInfo.InvariantCulture, $"[{index - 1}]");
            }
            else
            {
                path.Append(path.Length == 0 ? "" : ".").Append(name);
            }
        }

        return path.ToString();
    }
}
