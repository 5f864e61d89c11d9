namespace Keelson.Objects.Rules;

/// <summary>
/// Collects the validation errors of an object, in Kubernetes' words (apimachinery, util/validation/field/errors.go).
/// </summary>
internal sealed class FieldFaults
{
    /// <summary>Limit of all messages together. A large object can have tens of thousands of errors.</summary>
    private const int LengthMax = 256 * 1024;

    private const string NotNegative = "must be greater than or equal to 0";

    private readonly Collected _state;
    private readonly bool _tolerates;

    public FieldFaults()
    {
        _state = new Collected();
    }

    private FieldFaults(FieldFaults whole)
    {
        _state = whole._state;
        _tolerates = true;
        Features = whole.Features;
    }

    /// <summary>In the order of their discovery. The last one may give the number of omitted errors.</summary>
    public IReadOnlyList<FieldFault> All => _state.Omitted == 0 ? _state.Errors :
    [
        .. _state.Errors,
        new FieldFault("FieldValueTooMany", "[]", $"Too many: {_state.Omitted} more errors are not shown"),
    ];

    /// <summary>Further errors are only counted, so their messages need not be formatted.</summary>
    public bool IsFull => _state.Length >= LengthMax;

    /// <summary>Decides which rules apply.</summary>
    internal FeatureSet Features { get; init; } = FeatureSet.Newest;

    /// <summary>
    /// The same collection, for rules that stored objects may break: errors that are added through it are tolerated
    /// unless validation is strict. `make compare RELEASE=…` finds the rules that have to use it.
    /// </summary>
    internal FieldFaults Strict => Features.Has(Feature.StrictFieldRules) ? this : field ??= new FieldFaults(this);

    public int Count => _state.Errors.Count + _state.Omitted;

    /// <summary>
    /// Whether an error since <paramref name="start"/> refuses the request. Only then may later rules be skipped.
    /// </summary>
    internal bool RefusesSince(int start) =>
        Count > start && (_state.Omitted > 0 || _state.Errors.Skip(start).Any(static error => !error.IsTolerated));

    /// <summary>
    /// Runs rules that may repeat errors added since <paramref name="start"/>; a second error for the same field is
    /// dropped.
    /// </summary>
    public void Overlap(int start, Action rules)
    {
        _state.Reported = [.. _state.Errors.Skip(start).Select(static error => (error.Reason, error.Field))];
        rules();
        _state.Reported = null;
    }

    /// <summary>Adds all errors since <paramref name="start"/> again.</summary>
    public void Repeat(int start)
    {
        foreach (FieldFault error in _state.Errors[Math.Min(start, _state.Errors.Count)..])
        {
            Add(error);
        }
    }

    /// <summary>All errors in one line, for a message that contains them.</summary>
    internal string Summarize()
    {
        string text = string.Join(", ", All.Select(static error => $"{error.Field}: {error.Message}"));
        return Count > 1 ? $"[{text}]" : text;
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

    /// <param name="field">The field's path.</param>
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
            _state.Omitted++;
            return;
        }

        string path = field.ToString();
        if (_state.Reported is not null && (_state.Reported.Contains((reason, path)) || IsSkipped(path)))
        {
            return;
        }

        string message = value.Text is { } text ? $"{what}: {text}" : what;
        Add(new FieldFault(reason, path, detail.Length == 0 ? message : $"{message}: {detail}"));
    }

    /// <summary>The field is refused as a whole, so <see cref="Overlap"/> adds no errors below it.</summary>
    internal void Skip(FieldPath field) =>
        (_state.Skipped ??= new HashSet<string>(StringComparer.OrdinalIgnoreCase)).Add(field.ToString());

    private bool IsSkipped(string path) => _state.Skipped is not null
        && path.AsSpan().LastIndexOfAny('.', '[') is > 0 and var end
        && (_state.Skipped.Contains(path[..end]) || IsSkipped(path[..end]));

    /// <summary>Adds an error that was found elsewhere.</summary>
    internal void Add(FieldFault error)
    {
        if (IsFull)
        {
            _state.Omitted++;
            return;
        }

        _state.Length += error.Field.Length + error.Message.Length;
        _state.Errors.Add(_tolerates ? error with { IsTolerated = true } : error);
    }

    /// <summary>Like <see cref="Strict"/>, for some of the errors that shared or generated rules have added.</summary>
    internal void MarkStrict(int start, Predicate<FieldFault> isStrict)
    {
        for (int index = start; index < _state.Errors.Count; index++)
        {
            if (!Features.Has(Feature.StrictFieldRules) && isStrict(_state.Errors[index]))
            {
                _state.Errors[index] = _state.Errors[index] with { IsTolerated = true };
            }
        }
    }

    private sealed class Collected
    {
        public List<FieldFault> Errors { get; } = [];

        public HashSet<(string Reason, string Field)>? Reported { get; set; }

        public HashSet<string>? Skipped { get; set; }

        public long Length { get; set; }

        public int Omitted { get; set; }
    }
}
