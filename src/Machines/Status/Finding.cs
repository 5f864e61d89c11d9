using System.Text.Json.Serialization;
using Keelson.Client;

namespace Keelson.Machines.Status;

/// <summary>A line of <c>keelson status</c>.</summary>
/// <param name="Severity">How bad it is.</param>
/// <param name="Topic">What it is about.</param>
/// <param name="Advice">The next thing to do; empty unless it is a problem.</param>
internal sealed record Finding(FindingSeverity Severity, string Topic, string Text, string Advice)
{
    private const int NamedMax = 5;

    /// <summary>
    /// The machines that it is about; empty if it is about the whole cluster. A topic and a machine identify a problem
    /// across time, while its text changes.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<string> Machines { get; init; } = [];

    /// <summary>The objects of applications that it is about, each as KIND/NAMESPACE/NAME.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Objects { get; init; } = [];

    /// <summary>Whether somebody has to act.</summary>
    [JsonIgnore]
    public bool IsProblem => Severity >= FindingSeverity.Warning;

    public static Finding Ok(string topic, string text) => new(FindingSeverity.Ok, topic, text, "");

    public static Finding Unchecked(string topic, string text) => new(FindingSeverity.Unchecked, topic, text, "");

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

    public static string List(IEnumerable<ObjectKey> keys) => List(keys.Select(static key => $"{key}"));

    /// <summary>The same text whichever of the two comes first.</summary>
    public static string Pair(string one, string other) =>
        string.CompareOrdinal(one, other) < 0 ? $"{one} and {other}" : $"{other} and {one}";

    public static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    public Finding About(params IEnumerable<string> machines) => this with { Machines = [.. machines.Distinct()] };

    public Finding OfObjects(string kind, params IEnumerable<ObjectKey> objects) =>
        this with { Objects = [.. objects.Select(key => $"{kind}/{key}")] };

    public override string ToString()
    {
        string mark = Severity switch
        {
            FindingSeverity.Ok => "ok",
            FindingSeverity.Unchecked => "?",
            FindingSeverity.Warning => "WARN",
            _ => "FAULT",
        };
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

    /// <summary>It cannot be tried in this cluster, so it is neither known to work nor known to fail.</summary>
    Unchecked,

    /// <summary>The cluster works, but somebody should act.</summary>
    Warning,

    Fault,
}
