namespace Keelson.Objects.Rules;

/// <summary>
/// Collects the validation errors of an object, in Kubernetes' words (apimachinery, util/validation/field/errors.go).
/// </summary>
public sealed class FieldFaults
{
    /// <summary>Limit of all messages together. A large object can have tens of thousands of errors.</summary>
    private const int LengthMax = 256 * 1024;

    private const string NotNegative = "must be greater than or equal to 0";

    private readonly List<FieldFault> _errors = [];
    private HashSet<(string Reason, string Field)>? _reported;
    private HashSet<string>? _skipped;
    private long _length;
    private int _omitted;

    /// <summary>In the order of their discovery. The last one may give the number of omitted errors.</summary>
    public IReadOnlyList<FieldFault> All => _omitted == 0 ? _errors :
    [
        .. _errors,
        new FieldFault("FieldValueTooMany", "[]", $"Too many: {_omitted} more errors are not shown"),
    ];

    /// <summary>Further errors are only counted, so their messages need not be formatted.</summary>
    public bool IsFull => _length >= LengthMax;

    /// <summary>Whose rules apply.</summary>
    internal KubernetesVersion Version { get; init; } = KubernetesVersion.Newest;

    public int Count => _errors.Count + _omitted;

    /// <summary>
    /// Runs rules that may repeat errors added since <paramref name="start"/>; a second error for the same field is
    /// dropped.
    /// </summary>
    public void Overlap(int start, Action rules)
    {
        _reported = [.. _errors.Skip(start).Select(static error => (error.Reason, error.Field))];
        rules();
        _reported = null;
    }

    /// <summary>
    /// Adds all errors since <paramref name="start"/> again, as Kubernetes does where it validates twice.
    /// </summary>
    public void Repeat(int start)
    {
        foreach (FieldFault error in _errors[Math.Min(start, _errors.Count)..])
        {
            Add(error);
        }
    }

    public void Required(FieldPath field, string detail = "") =>
        Add("FieldValueRequired", field, "Required value", FieldValue.Omitted, detail);

    public void Invalid(FieldPath field, FieldValue value, string detail) =>
        Add("FieldValueInvalid", field, "Invalid value", value, detail);

    /// <summary>The value has the wrong type.</summary>
    public void WrongType(FieldPath field, FieldValue value, string detail) =>
        Add("FieldValueTypeInvalid", field, "Invalid value", value, detail);

    /// <summary>The field must keep its original value.</summary>
    public void Immutable(FieldPath field, FieldValue value) => Invalid(field, value, "field is immutable");

    public void Forbidden(FieldPath field, string detail) =>
        Add("FieldValueForbidden", field, "Forbidden", FieldValue.Omitted, detail);

    /// <param name="field">Its path.</param>
    /// <param name="value">The value.</param>
    /// <param name="supported">The allowed values, in the order in which the message lists them.</param>
    public void NotSupported(FieldPath field, FieldValue value, params ReadOnlySpan<string> supported) =>
        Add(
            "FieldValueNotSupported",
            field,
            "Unsupported value",
            value,
            supported.IsEmpty ? "" : $"supported values: {GoStrings.QuoteAll(supported)}");

    public void Duplicate(FieldPath field, FieldValue value, string detail = "") =>
        Add("FieldValueDuplicate", field, "Duplicate value", value, detail);

    /// <summary>The value refers to something that does not exist.</summary>
    public void NotFound(FieldPath field, FieldValue value, string detail = "") =>
        Add("FieldValueNotFound", field, "Not found", value, detail);

    public void TooLong(FieldPath field, int bytesMax) =>
        Add(
            "FieldValueTooLong",
            field,
            "Too long",
            FieldValue.Omitted,
            $"may not be more than {bytesMax} {(bytesMax == 1 ? "byte" : "bytes")}");

    public void TooMany(FieldPath field, int count, int countMax) =>
        Add(
            "FieldValueTooMany",
            field,
            "Too many",
            count,
            $"must have at most {countMax} {(countMax == 1 ? "item" : "items")}");

    /// <summary>An internal error, not caused by the client.</summary>
    public void Internal(FieldPath field, string error) =>
        Add("InternalError", field, "Internal error", FieldValue.Omitted, error);

    /// <summary>Adds an error unless it is null.</summary>
    public void InvalidIf(FieldPath field, string value, string? fault)
    {
        if (fault is not null)
        {
            Invalid(field, value, fault);
        }
    }

    /// <summary>Adds all errors of a value.</summary>
    public void InvalidIf(FieldPath field, string value, IReadOnlyList<string> found)
    {
        foreach (string error in found)
        {
            Invalid(field, value, error);
        }
    }

    /// <inheritdoc cref="InvalidIf(FieldPath, string, string?)"/>
    public void InvalidIf(FieldPath field, long value, string? fault)
    {
        if (fault is not null)
        {
            Invalid(field, value, fault);
        }
    }

    /// <summary>Checks that a number is not negative. Null is not.</summary>
    internal void InvalidIfNegative(FieldPath field, long? value)
    {
        if (value < 0)
        {
            Invalid(field, value.Value, NotNegative);
        }
    }

    /// <inheritdoc cref="InvalidIfNegative(FieldPath, long?)"/>
    internal void InvalidIfNegative(FieldPath field, Quantity amount)
    {
        if (amount < default(Quantity))
        {
            Invalid(field, amount, NotNegative);
        }
    }

    /// <summary>Checks that a number is between two bounds, which the message names.</summary>
    public void InvalidOutside(FieldPath field, long value, long lowest, long highest)
    {
        if (value < lowest || value > highest)
        {
            Invalid(field, value, $"must be between {lowest} and {highest}, inclusive");
        }
    }

    private void Add(string reason, FieldPath field, string what, FieldValue value, string detail)
    {
        if (IsFull)
        {
            _omitted++;
            return;
        }

        string path = field.ToString();
        if (_reported is not null && (_reported.Contains((reason, path)) || IsSkipped(path)))
        {
            return;
        }

        string message = value.Text is { } text ? $"{what}: {text}" : what;
        Add(new FieldFault(reason, path, detail.Length == 0 ? message : $"{message}: {detail}"));
    }

    /// <summary>The field is refused as a whole, so <see cref="Overlap"/> adds no errors below it.</summary>
    internal void Skip(FieldPath field) =>
        (_skipped ??= new HashSet<string>(StringComparer.OrdinalIgnoreCase)).Add(field.ToString());

    private bool IsSkipped(string path) => _skipped is not null
        && path.AsSpan().LastIndexOfAny('.', '[') is > 0 and var end
        && (_skipped.Contains(path[..end]) || IsSkipped(path[..end]));

    /// <summary>Adds an error that was found elsewhere.</summary>
    internal void Add(FieldFault error)
    {
        if (IsFull)
        {
            _omitted++;
            return;
        }

        _length += error.Field.Length + error.Message.Length;
        _errors.Add(error);
    }
}
