namespace Keelson.Simulation.ControlPlane;

/// <summary>Keeps the first violation, which explains most of the later ones.</summary>
internal sealed class Verdict(ChangeJournal journal)
{
    /// <summary>Null if all guarantees held.</summary>
    public string? Violation { get; private set; }

    public void Require(bool holds, string otherwise)
    {
        if (!holds && Violation is null)
        {
            Violation = otherwise;
            journal.Note(otherwise);
        }
    }
}
