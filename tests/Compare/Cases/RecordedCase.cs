using System.Text.Json.Nodes;

namespace Keelson.Compare.Cases;

/// <summary>
/// Requests, and kube-apiserver's response to the last. In a file it is a paragraph: comments, a line for each request,
/// and the response after "= ".
/// </summary>
internal sealed record RecordedCase(IReadOnlyList<Step> Steps, JsonNode? Expected)
{
    /// <summary>The paragraph begins with "# reworded": Keelson has other words on purpose.</summary>
    public bool IsReworded { get; private init; }

    public static IEnumerable<RecordedCase> Parse(string text) =>
        from paragraph in text.Split("\n\n")
        let lines = paragraph.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#').ToList()
        where lines.Count > 0
        select new RecordedCase(
            [.. lines.Where(line => line[0] != '=').Select(Step.Parse)],
            lines[^1][0] == '=' ? JsonNode.Parse(lines[^1][1..]) : null)
        {
            IsReworded = paragraph.StartsWith("# reworded\n", StringComparison.Ordinal),
        };

    public override string ToString() => $"{string.Join('\n', Steps)}\n= {Expected.Text()}\n";
}
