namespace Keelson.Cel.Values;

/// <summary>Ends an evaluation from any depth. It does not leave this project.</summary>
internal sealed class EvaluationStoppedException(AuthorizationQuery? query = null)
    : Exception("operation cancelled: actual cost limit exceeded")
{
    /// <summary>Null if a limit was reached.</summary>
    public AuthorizationQuery? Query => query;
}
