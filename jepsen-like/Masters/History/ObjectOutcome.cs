namespace Keelson.Chaos.Masters.History;

/// <summary>What a client is told.</summary>
internal enum ObjectOutcome
{
    /// <summary>No answer, or an error that says nothing of the object. A write may be carried out any time.</summary>
    Unknown,
    Done,
    NotFound,
    AlreadyExists,
    Conflict,
}
