namespace Keelson.Simulation.ControlPlane;

/// <summary>Keeps the first broken promise, which explains most of the others.</summary>
internal sealed class Verdict(ChangeJournal journal)
{
    /// <summary>Null if all promises were kept.</summary>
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
