using System.Text.Json.Nodes;

namespace Keelson.Mutants;

/// <param name="Name">The changed line with the change in «», which stays the same when other lines move.</param>
/// <param name="Place">The file and the line's number.</param>
internal sealed record Mutant(int Id, string Name, string Place)
{
    private const int QuotedMax = 70;

    /// <summary>Returns those of Stryker's report that compile, and that it has not left out.</summary>
    public static IReadOnlyList<Mutant> ReadReport(string path)
    {
        List<Mutant> mutants = [];
        Dictionary<string, int> counts = [];
        foreach ((string file, JsonNode? report) in JsonNode.Parse(File.ReadAllText(path))!["files"]!.AsObject())
        {
            string[] lines = $"{report!["source"]}".Split('\n');
            foreach (JsonNode mutant in report["mutants"]!.AsArray().OfType<JsonNode>())
            {
                if ($"{mutant["status"]}" is "Ignored" or "CompileError")
                {
                    continue;
                }

                string name = $"{Path.GetFileName(file)}: {Describe(mutant, lines)}";
                int count = counts[name] = counts.GetValueOrDefault(name) + 1;
                mutants.Add(new Mutant(
                    int.Parse($"{mutant["id"]}", CultureInfo.InvariantCulture),
                    count == 1 ? name : $"{name} #{count}",
                    $"{Path.GetFileName(file)}:{mutant["location"]!["start"]!["line"]}"));
            }
        }

        return mutants;
    }

    private static string Describe(JsonNode mutant, string[] lines)
    {
        (int first, int from) = Position("start");
        (int last, int to) = Position("end");
        string text = string.Join('\n', lines[first..(last + 1)]);
        int end = text.Length - lines[last].Length + to;
        string change = $"«{Quote(text[from..end])} → {Quote($"{mutant["replacement"]}")}»";
        return $"{text[..from]}{change}{text[end..]}".Trim();

        (int Line, int Column) Position(string edge) =>
            ((int)mutant["location"]![edge]!["line"]! - 1, (int)mutant["location"]![edge]!["column"]! - 1);
    }

    private static string Quote(string code)
    {
        string line = string.Join(' ', code.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= QuotedMax ? line : $"{line[..(QuotedMax / 2)]}…{line[^(QuotedMax / 2)..]}";
    }
}
