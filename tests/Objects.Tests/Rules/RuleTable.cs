using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Keelson.Objects.Tests.Rules;

/// <summary>
/// Reads a table of examples. It begins with a kind and an object without faults; each paragraph after it says what is
/// different in one example, and what comes of that:
/// <code>
/// update                      it replaces another (status, ephemeralcontainers: and only that is new)
/// in 1.36                     by the rules of this version instead of the oldest
/// was spec.type = "NodePort"  in both
/// spec.type = "ClusterIP"     in the new one
/// - spec.type: what is wrong; without such lines nothing is
/// </code>
/// Everywhere <c>&lt;300&gt;</c> stands for so many letters.
/// </summary>
internal static partial class RuleTable
{
    private const string Update = "update";
    private const string In = "in ";
    private const string Was = "was ";
    private const string Error = "- ";

    private static readonly string[] Parts = ["status", "ephemeralcontainers"];

    public static IEnumerable<RuleExample> Read(string text)
    {
        string[] paragraphs = Letters().Replace(text, match => new string('a', Number(match.Groups[1].ValueSpan)))
            .Split("\n\n", StringSplitOptions.RemoveEmptyEntries);
        string[] heading = paragraphs[0].Split('\n', 2);
        KindDescription kind = Scheme.Kinds.Single(kind => $"{kind.ApiVersion} {kind.Name}" == heading[0]);
        return paragraphs.Skip(1).Select(paragraph => ReadOne(kind, heading[1], paragraph.Split('\n')));
    }

    private static RuleExample ReadOne(KindDescription kind, string valid, string[] lines)
    {
        JsonNode before = JsonNode.Parse(valid)!;
        JsonNode value = JsonNode.Parse(valid)!;
        List<string> errors = [];
        KubernetesVersion version = KubernetesVersion.Oldest;
        foreach (string line in lines.Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line.StartsWith(Error, StringComparison.Ordinal))
            {
                errors.Add(line[Error.Length..]);
            }
            else if (line.StartsWith(' '))
            {
                // A continuation of the message.
                errors[^1] += $"\n{line.Trim()}";
            }
            else if (line.StartsWith(In, StringComparison.Ordinal))
            {
                version = new(Number(line.Split('.')[1]));
            }
            else if (line.StartsWith(Was, StringComparison.Ordinal))
            {
                Set(before, line[Was.Length..]);
                Set(value, line[Was.Length..]);
            }
            else if (line != Update && !Parts.Contains(line))
            {
                Set(value, line);
            }
        }

        string? part = Parts.FirstOrDefault(lines.Contains);
        return new RuleExample(kind, value, part is null && !lines.Contains(Update) ? null : before, part, errors)
        {
            Version = version,
        };
    }

    /// <summary>Parses <c>spec.ports[0].name = "http"</c>.</summary>
    private static void Set(JsonNode root, string line)
    {
        string[] sides = line.Split(" = ", 2);
        string[] steps = sides[0].Replace("[", ".[", StringComparison.Ordinal).Split('.');
        JsonNode place = root;
        for (int index = 0; index < steps.Length - 1; index++)
        {
            JsonNode? next = Step(place, steps[index]);
            if (next is null)
            {
                next = steps[index + 1][0] == '[' ? new JsonArray() : new JsonObject();
                Put(place, steps[index], next);
            }

            place = next;
        }

        Put(place, steps[^1], JsonNode.Parse(sides[1]));
    }

    private static JsonNode? Step(JsonNode place, string step) =>
        place is not JsonArray list ? place[step]
        : IndexOf(step) < list.Count ? list[IndexOf(step)]
        : null;

    private static void Put(JsonNode place, string step, JsonNode? value)
    {
        if (place is not JsonArray list)
        {
            place[step] = value;
        }
        else if (IndexOf(step) < list.Count)
        {
            list[IndexOf(step)] = value;
        }
        else
        {
            list.Add(value);
        }
    }

    private static int IndexOf(string step) => Number(step.AsSpan()[1..^1]);

    private static int Number(ReadOnlySpan<char> digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    [GeneratedRegex("<([0-9]+)>", RegexOptions.CultureInvariant)]
    private static partial Regex Letters();
}
