namespace Keelson.Cel.Syntax;

/// <summary>Ends a compilation at an error from which it cannot recover. It does not leave this project.</summary>
internal sealed class CompilationStoppedException(int offset, string message) : Exception(message)
{
    public int Offset => offset;
}
