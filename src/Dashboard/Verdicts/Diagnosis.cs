using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>What <c>keelson status</c> says: the only source of verdicts on the store, masters and nodes.</summary>
/// <param name="ReceivedAt">Null until a response has come, and after a failure.</param>
internal sealed record Diagnosis(IReadOnlyList<StatusFinding> Findings, DateTimeOffset? ReceivedAt)
{
    /// <summary>It is asked for every two seconds, and takes much longer when something is wrong.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(8);

    public ReadFailure? Failure { get; init; }

    /// <summary>Why it does not tell the present; null if it does.</summary>
    public string? FindDoubt(DateTimeOffset now) => this switch
    {
        { Failure.Code: 403 } => "The store, the masters and the nodes: you may not read /keelson/status.",
        { Failure.Code: 404 } => "The store, the masters and the nodes: this API server is no master of Keelson.",
        { Failure: { } failure } => $"The store, the masters and the nodes: {failure.Text}.",
        { ReceivedAt: null } => "The store, the masters and the nodes are being checked.",
        _ when now - ReceivedAt > AgeMax =>
            "The store, the masters and the nodes are being checked again. What is shown of them may be out of date.",
        _ => null,
    };
}

/// <summary>The part of /keelson/status that the page shows.</summary>
internal sealed record StatusReport(IReadOnlyList<StatusFinding>? Findings);

/// <param name="Machines">Null from a master of 0.6.0.</param>
internal sealed record StatusFinding(
    string Severity, string Topic, string Text, string Advice, IReadOnlyList<string>? Machines)
{
    /// <summary>The IDs of the rows that it is about; null from a master of 0.6.0.</summary>
    public IReadOnlyList<string>? Objects { get; init; }

    /// <summary>A severity of a later release is not taken for a good one.</summary>
    public Health Health => Severity switch
    {
        "ok" => Health.Good,
        "warning" => Health.Warning,
        "fault" => Health.Bad,
        _ => Health.Unknown,
    };

    public bool IsProblem => Health is Health.Bad or Health.Warning;

    public bool IsOfStore => Topic.StartsWith("store", StringComparison.Ordinal) || Topic == "arbiter";

    public bool IsOfApplication => Topic == "applications";

    public string Title => Topic.Length > 0 ? $"{char.ToUpperInvariant(Topic[0])}{Topic[1..]}" : "Cluster";

    public Verdict ToVerdict() => new(
        Health,
        Health switch { Health.Good => "OK", Health.Warning => "Warning", Health.Bad => "Fault", _ => "Not checked" },
        Advice is { Length: > 0 } ? $"{Text}. Next: {Advice}" : Text);
}
