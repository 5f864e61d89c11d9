namespace Keelson.Validation;

/// <summary>
/// Numbers or percentages (kubernetes, pkg/apis/apps/validation: ValidatePositiveIntOrPercent,
/// IsNotMoreThan100Percent).
/// </summary>
internal static class IntOrPercentRules
{
    public static void Check(IntOrString? share, FieldPath field, FieldFaults errors)
    {
        if (share?.Text is { } text && !IsPercent(text))
        {
            errors.Invalid(
                field,
                text,
                "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', "
                    + "regex used for validation is '[0-9]+%')");
        }
        else if (share is { Text: null, Number: var number })
        {
            errors.InvalidIfNegative(field, number);
        }
    }

    public static void CheckAtMost100Percent(IntOrString? share, FieldPath field, FieldFaults errors)
    {
        if (share?.Text is { } text && IsPercent(text) && ValueOf(share) > 100)
        {
            errors.Invalid(field, share.Value, "must not be greater than 100%");
        }
    }

    /// <summary>The number, whether absolute or in percent, also if it is quoted; 0 if there is none.</summary>
    public static long ValueOf(IntOrString? share) =>
        share?.Text is not { } text ? share?.Number ?? 0
        : !IsPercent(text)
            ? long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long all) ? all : 0
        : long.TryParse(text.AsSpan()[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value
        : long.MaxValue;

    private static bool IsPercent(string text) =>
        text.Length > 1 && text[^1] == '%' && !text.AsSpan()[..^1].ContainsAnyExceptInRange('0', '9');
}
