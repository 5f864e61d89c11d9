namespace Keelson.Chaos.Histories;

/// <summary>The end of one run of a history.</summary>
/// <param name="Taken">Without the steps that were skipped, and those after a failure.</param>
/// <param name="Folder">Has the logs and the data after a failure.</param>
internal sealed record HistoryResult(History Taken, Verdict Verdict, string Reason, string Folder)
{
    /// <summary>How many were acknowledged.</summary>
    public int Writes { get; init; }

    /// <summary>Failures that agree in this are taken for the same fault.</summary>
    public (Verdict Verdict, StepKind Last) Symptom => (Verdict, Taken.Steps[^1].Kind);
}
