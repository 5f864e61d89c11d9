namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// The parts of a schema at and below which nothing is wrong. Elsewhere the errors of rules would only mislead.
/// </summary>
/// <param name="errors">All that the schema has, apart from its rules.</param>
internal sealed class ValidSchemaParts(IEnumerable<FieldFault> errors)
{
    private readonly string[] _fields = [.. errors.Select(static error => error.Field).Order(StringComparer.Ordinal)];

    /// <summary>The schema is not structural, or has more errors than were kept.</summary>
    public required bool IsEmpty { get; init; }

    /// <summary>Otherwise defaults may still be checked against rules, but no rule is reported.</summary>
    public required bool HasValidStructureAndDefaults { get; init; }

    /// <summary>Only these errors keep rules from being evaluated for a default.</summary>
    public IEnumerable<FieldFault> DefaultErrors { get; init; } = [];

    public ValidSchemaParts OfDefaults() =>
        new(DefaultErrors) { IsEmpty = IsEmpty, HasValidStructureAndDefaults = HasValidStructureAndDefaults };

    public bool Contains(FieldPath field) => !IsEmpty && (_fields.Length == 0 || !HasErrorAt(field.ToString()));

    private bool HasErrorAt(string field) => Array.BinarySearch(_fields, field, StringComparer.Ordinal) is var index
        && (index >= 0 || (~index < _fields.Length && _fields[~index].StartsWith(field, StringComparison.Ordinal)));
}
