namespace Keelson.Cel;

/// <param name="Program">Null if there are errors.</param>
/// <param name="Errors">In cel-go's words, each with the line of the source and a mark below it.</param>
/// <param name="Steps">A measure of the time that it took, for callers that compile many.</param>
/// <param name="IsWellTyped">
/// Set along with an error if only a constant is wrong, as in int('x'). Kubernetes says "program instantiation failed"
/// then, and not "compilation failed".
/// </param>
internal sealed record CelCompilation(
    CelProgram? Program, IReadOnlyList<string> Errors, int Steps, bool IsWellTyped = false)
{
    /// <summary>All errors, on lines of their own.</summary>
    public string Error => string.Join('\n', Errors);
}
