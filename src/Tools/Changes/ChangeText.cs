using Keelson.Client.History;

namespace Keelson.Tools.Changes;

/// <summary>Formats changes for a terminal. All text from the cluster passes <see cref="TerminalText"/>.</summary>
internal sealed class ChangeText(TimeZoneInfo zone, bool hasColors)
{
    private const int SummaryLengthMax = 100;

    /// <summary>Kind and name, as kubectl takes them.</summary>
    public static string NameOf(ChangeEntry change) => $"{change.Kind.ToLowerInvariant()}/{change.Name}";

    public static string[] HeaderOf(bool hasNamespace) =>
        ["TIME", "USER", .. hasNamespace ? ["NAMESPACE"] : (string[])[], "OBJECT", "CHANGE"];

    public string TimeOf(DateTimeOffset time) => PastTime.Describe(TimeZoneInfo.ConvertTime(time, zone));

    public string[] RowOf(ChangeEntry change, bool hasNamespace)
    {
        string[] cells =
        [
            TimeOf(change.Time), change.User, .. hasNamespace ? [change.Namespace] : (string[])[], NameOf(change),
            SummaryOf(change),
        ];
        return [.. cells.Select(TerminalText.Escape)];
    }

    /// <summary>A heading and the diff.</summary>
    public IEnumerable<string> LinesOf(ChangeEntry change)
    {
        string place = change.Namespace.Length > 0 ? $" in {change.Namespace}" : "";
        string tool = change.Manager.Length > 0 ? $" ({change.Manager})" : "";
        yield return Paint("1", $"{TimeOf(change.Time)}  {change.User}{tool} {VerbOf(change)} {NameOf(change)}{place}");
        foreach (string line in change.Omitted is { } why ? [$" ({why})"] : change.Diff)
        {
            yield return "  " + Paint(
                line switch { ['+', ..] => "32", ['-', ..] => "31", ['@', ..] => "36", _ => "" }, line);
        }
    }

    private static string VerbOf(ChangeEntry change) => (change.Action, change.Subresource) switch
    {
        ("deleting" or "deleted", "eviction") => "evicted",
        ("deleting", _) => "began to delete",
        ("updated", "scale") => "scaled",
        ("updated", "binding") => "scheduled",
        var (action, _) => action,
    };

    private static string SummaryOf(ChangeEntry change)
    {
        if (change is not { Action: "updated", Fields: [var first, ..] })
        {
            return VerbOf(change);
        }

        // The end of a long path says most.
        string path = first.Path.Replace("spec.template.spec.", "", StringComparison.Ordinal);
        string text = first switch
        {
            { Before: null } => $"{path} added: {first.After}",
            { After: null } => $"{path} removed",
            _ => $"{path}: {first.Before} → {first.After}",
        };
        return (text.Length > SummaryLengthMax ? $"{text[..SummaryLengthMax]}…" : text)
            + (change.Fields.Count > 1 ? ", and more" : "");
    }

    private string Paint(string code, string text) =>
        hasColors && code.Length > 0 ? $"\e[{code}m{TerminalText.Escape(text)}\e[0m" : TerminalText.Escape(text);
}
