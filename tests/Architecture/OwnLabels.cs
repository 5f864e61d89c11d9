using System.Text.RegularExpressions;

namespace Keelson.Architecture;

/// <summary>Compares Keelson's own labels, annotations, keys and instruments in a page with the product.</summary>
internal static partial class OwnLabels
{
    /// <summary>The strings of each source file that can have such a name.</summary>
    private static readonly Lazy<HashSet<string>[]> Files = new(static () =>
    [
        .. from path in Repository.FilesBelow("src", "*.cs")
           let text = Repository.ReadText(path)
           where text.Contains("keelson", StringComparison.Ordinal)
           select Literal().Matches(text).Select(static match => match.Groups[1].Value).ToHashSet(),
    ]);

    public static IEnumerable<string> UnknownIn(ManualPage page) => page.Spans.Concat(InTables(page))
        .Select(static span => Label().Match(span)).Where(static match => match.Success)
        .Select(static match => match.Value).Where(static name => !Files.Value.Any(file => Has(file, name)));

    /// <summary>A first column that is headed <c>prefix/…</c> lists the rest of each name.</summary>
    private static IEnumerable<string> InTables(ManualPage page) =>
        from table in page.Prose.Split("\n\n")
        where table.StartsWith("| `", StringComparison.Ordinal)
        let cells = table.TrimEnd().Split('\n').Select(static row => row.Split('|')[1].Trim()).ToArray()
        where cells[0].EndsWith("/…`", StringComparison.Ordinal)
        from cell in cells.Skip(2)
        from rest in cell.Split(", ")
        select cells[0].Trim('`', '…') + rest.Trim('`');

    /// <summary>Whole, or as a prefix and the rest. A container's name may stand before such a prefix.</summary>
    private static bool Has(HashSet<string> strings, string name) => name.EndsWith('…')
        ? strings.Any(text => text.StartsWith(name[..^1], StringComparison.Ordinal))
        : strings.Contains(name) || (name.Split('/') is [var domain, var rest] && strings.Contains(rest)
            && (strings.Contains($"{domain}/") || strings.Contains($"{domain.Split('.', 2)[^1]}/")));

    [GeneratedRegex(@"^(?:(?:[a-z]+\.)*keelson/[a-z\d/-]*…?|keelson\.(?:store|operator)\.[a-z.]+)")]
    private static partial Regex Label();

    [GeneratedRegex("\"([^\"\\n]*)\"")]
    private static partial Regex Literal();
}
