namespace Keelson.Chaos.Kubernetes;

/// <summary>The outcome of a call, as the client sees it.</summary>
internal enum ObjectOutcome
{
    /// <summary>
    /// No response, or an error that says nothing about the object. A write may still take effect at any time.
    /// </summary>
    Unknown,
    Done,
    NotFound,
    AlreadyExists,
    Conflict,
}
