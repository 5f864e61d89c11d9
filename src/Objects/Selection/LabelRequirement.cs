namespace Keelson.Objects.Selection;

/// <summary>A requirement of a label selector.</summary>
internal sealed record LabelRequirement(string Key, LabelOperator Operator, IReadOnlyList<string> Values)
{
    /// <summary>Nearly all requirements have one value, and each is compared with many objects.</summary>
    private readonly string? _onlyValue = Values.Count == 1 ? Values[0] : null;

    public bool Matches(IReadOnlyDictionary<string, string>? labels) =>
        Matches(labels?.GetValueOrDefault(Key));

    /// <param name="value">The label's value; null if it is missing.</param>
    public bool Matches(string? value) => Operator switch
    {
        LabelOperator.In => value is not null && Has(value),
        LabelOperator.NotIn => value is null || !Has(value),
        LabelOperator.Exists => value is not null,
        LabelOperator.DoesNotExist => value is null,
        _ => value is not null && TryCompare(value, out int order)
            && (Operator == LabelOperator.GreaterThan ? order > 0 : order < 0),
    };

    private bool Has(string value) => _onlyValue is { } only ? value == only : Values.Contains(value);

    private bool TryCompare(string value, out int order)
    {
        bool areNumbers = long.TryParse(value, CultureInfo.InvariantCulture, out long left)
            & long.TryParse(Values[0], CultureInfo.InvariantCulture, out long right);
        order = left.CompareTo(right);
        return areNumbers;
    }
}
