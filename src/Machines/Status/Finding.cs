namespace Keelson.Machines.Status;

/// <summary>A line of <c>keelson status</c>.</summary>
/// <param name="Severity">How bad it is.</param>
/// <param name="Topic">What it is about.</param>
/// <param name="Advice">The next thing to do; empty if the severity is Ok.</param>
internal sealed record Finding(FindingSeverity Severity, string Topic, string Text, string Advice)
{
    private const int NamedMax = 5;

    public static Finding Ok(string topic, string text) => new(FindingSeverity.Ok, topic, text, "");

    public static Finding Warn(string topic, string text, string advice) =>
        new(FindingSeverity.Warning, topic, text, advice);

    public static Finding Error(string topic, string text, string advice) =>
        new(FindingSeverity.Fault, topic, text, advice);

    /// <summary>The first few, and how many more there are.</summary>
    public static string List(IEnumerable<string> names)
    {
        string[] all = [.. names];
        return string.Join(", ", all.Take(NamedMax))
            + (all.Length > NamedMax ? $" and {all.Length - NamedMax} more" : "");
    }

    /// <summary>The same text whichever of the two comes first.</summary>
    public static string Pair(string one, string other) =>
        string.CompareOrdinal(one, other) < 0 ? $"{one} and {other}" : $"{other} and {one}";

    public static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    public override string ToString()
    {
        string mark = Severity == FindingSeverity.Ok ? "ok" : Severity == FindingSeverity.Warning ? "WARN" : "FAULT";
        return $"{mark,-7}{Printable(Topic),-14}{Printable(Text)}"
            + (Advice.Length > 0 ? $"\n{"",-21}-> {Printable(Advice)}" : "");
    }

    /// <summary>Text from another machine must not steer the terminal.</summary>
    public static string Printable(string text) =>
        string.Concat(text.ReplaceLineEndings(" ").Select(static each => char.IsControl(each) ? ' ' : each));
}

internal enum FindingSeverity
{
    Ok,

    /// <summary>Everything works, but somebody should act.</summary>
    Warning,

    Fault,
}
