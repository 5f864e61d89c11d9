namespace Keelson.Tools.Keys.Lines;

/// <summary>A pipe's reader, such as <c>head</c>, has had enough. That ends a command without an error.</summary>
internal sealed class OutputClosedException(Exception cause) : Exception("the output was closed", cause);
