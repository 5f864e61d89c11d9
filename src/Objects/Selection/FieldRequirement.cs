namespace Keelson.Objects.Selection;

/// <summary>A requirement of a field selector.</summary>
/// <param name="Field">"metadata.name", for example; each kind has its own fields.</param>
/// <param name="Value">The value to compare with.</param>
/// <param name="IsEqual">False for "!=".</param>
internal sealed record FieldRequirement(string Field, string Value, bool IsEqual);
