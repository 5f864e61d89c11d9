namespace Keelson.Cel.Syntax;

/// <summary>Ends a compilation at a mistake behind which nothing can be said. It does not leave this project.</summary>
internal sealed class CompilationStoppedException(int offset, string message) : Exception(message)
{
    public int Offset => offset;
}
