namespace Keelson.Objects.Json;

/// <summary>A property that the decoder skipped, and where its name begins.</summary>
/// <param name="IsDuplicate">The name occurs twice in the object; otherwise the field is unknown.</param>
/// <param name="Offset">Bytes from the beginning of the document.</param>
internal readonly record struct FieldProblem(bool IsDuplicate, long Offset);
