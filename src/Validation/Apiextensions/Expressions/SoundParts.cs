namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// The parts of a schema at and below which nothing is wrong. Elsewhere the errors of rules would only mislead.
/// </summary>
/// <param name="errors">All that the schema has, apart from its rules.</param>
internal sealed class SoundParts(IEnumerable<FieldFault> errors)
{
    private readonly string[] _fields = [.. errors.Select(static error => error.Field).Order(StringComparer.Ordinal)];

    /// <summary>Otherwise no part is sound.</summary>
    public required bool IsStructural { get; init; }

    public required bool HasValidDefaults { get; init; }

    public bool Contains(FieldPath field) => IsStructural && (_fields.Length == 0 || !HasErrorAt(field.ToString()));

    private bool HasErrorAt(string field) => Array.BinarySearch(_fields, field, StringComparer.Ordinal) is var index
        && (index >= 0 || (~index < _fields.Length && _fields[~index].StartsWith(field, StringComparison.Ordinal)));
}
