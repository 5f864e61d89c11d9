using System.Text;
using System.Text.Json;
using DiffPlex;
using DiffPlex.Model;
using Keelson.Client.Yaml;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Compares two objects as YAML, line by line. Each hunk is headed by the path of its first change.</summary>
internal static class YamlDiff
{
    private const int ContextLines = 3;
    private const int LinesMax = 400;
    private const int LineLengthMax = 500;

    /// <summary>The comparison is quadratic, so a longer changed stretch is shown as replaced altogether.</summary>
    private const int ComparedLinesMax = 2000;

    /// <exception cref="Objects.Json.ObjectFormatException">An object is too large as YAML.</exception>
    public static List<string> Of(JsonElement? before, JsonElement? after)
    {
        List<string> all = Merge(LinesOf(before), LinesOf(after));
        List<string> shown = [];
        for (int index = 0, end = -1; index < all.Count; index++)
        {
            if (all[index][0] == ' ')
            {
                continue;
            }

            if (shown.Count >= LinesMax)
            {
                shown.Add($"@@ {all.Skip(index).Count(static line => line[0] != ' ')} more changed lines");
                break;
            }

            int start = Math.Max(index - ContextLines, Math.Max(end, 0));
            if (start > end && before is not null && after is not null)
            {
                shown.Add($"@@ {PathOf(all, index)}".TrimEnd());
            }

            end = index + 1 + all.Skip(index + 1).Take(ContextLines).TakeWhile(static line => line[0] == ' ').Count();
            shown.AddRange(all[start..end].Select(static line => Shorten(line, LineLengthMax)));
        }

        return shown;
    }

    public static string Shorten(string text, int lengthMax) => text.Length <= lengthMax
        ? text
        : $"{text.AsSpan(0, char.IsLowSurrogate(text[lengthMax]) ? lengthMax - 1 : lengthMax)}…";

    private static string[] LinesOf(JsonElement? value)
    {
        if (value is null)
        {
            return [];
        }

        var yaml = new PooledBuffer();
        YamlWriter.Write(yaml, value.Value);
        string text = Encoding.UTF8.GetString(yaml.Written[..^1]);
        yaml.Release();
        return text.Split('\n');
    }

    /// <summary>All lines of both, each after its sign.</summary>
    private static List<string> Merge(string[] before, string[] after)
    {
        List<string> lines = [];
        int done = 0;
        foreach (DiffBlock block in FindBlocks(before, after))
        {
            lines.AddRange(before[done..block.DeleteStartA].Select(static line => $" {line}"));
            done = block.DeleteStartA + block.DeleteCountA;
            lines.AddRange(before[block.DeleteStartA..done].Select(static line => $"-{line}"));
            lines.AddRange(after.Skip(block.InsertStartB).Take(block.InsertCountB).Select(static line => $"+{line}"));
        }

        lines.AddRange(before[done..].Select(static line => $" {line}"));
        return lines;
    }

    private static IEnumerable<DiffBlock> FindBlocks(string[] before, string[] after)
    {
        int start = before.AsSpan().CommonPrefixLength(after);
        int end = before[start..].Reverse().Zip(after[start..].Reverse())
            .TakeWhile(static pair => pair.First == pair.Second).Count();
        (string[] old, string[] next) = (before[start..^end], after[start..^end]);
        if (old.Length == 0 || next.Length == 0 || old.Length + next.Length > ComparedLinesMax)
        {
            return [new DiffBlock(start, old.Length, start, next.Length)];
        }

        // The prefix keeps empty lines at the ends from being lost.
        static string Join(string[] lines) => string.Join('\n', lines.Select(static line => $" {line}"));
        return Differ.Instance.CreateLineDiffs(Join(old), Join(next), ignoreWhitespace: false).DiffBlocks.Select(
            block => new DiffBlock(
                start + block.DeleteStartA, block.DeleteCountA, start + block.InsertStartB, block.InsertCountB));
    }

    /// <summary>The keys above a line, found by their indentation.</summary>
    private static string PathOf(List<string> lines, int index)
    {
        static int IndentOf(string line) => line.AsSpan(1).IndexOfAnyExcept(' ', '-');
        List<string> keys = [];
        for (int indent = IndentOf(lines[index]); indent > 0 && --index >= 0;)
        {
            int own = IndentOf(lines[index]);
            if (own >= 0 && own < indent)
            {
                keys.Insert(0, lines[index][(own + 1)..].Split(':')[0]);
                indent = own;
            }
        }

        return Shorten(string.Join('.', keys), LineLengthMax);
    }
}
