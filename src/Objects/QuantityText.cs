using System.Buffers;

namespace Keelson.Objects;

/// <summary>Parses and formats quantities.</summary>
internal static class QuantityText
{
    private const string WrongForm =
        "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

    private const string WrongNumber = "unable to parse numeric part of quantity";
    private const string WrongSuffix = "unable to parse quantity's suffix";
    private const int NanoDigits = 9;

    /// <summary>Limit of digits, nine fractional ones included.</summary>
    private const int DigitsMax = 38;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");
    private static readonly string[] DecimalSuffixes = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
    private static readonly string[] BinarySuffixes = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

    private static readonly Int128[] PowersOfTen = CreatePowersOfTen();

    public static bool TryParse(ReadOnlySpan<char> text, out Quantity value, out string error)
    {
        value = default;
        error = WrongForm;
        bool isNegative = text is ['-', ..];
        if (text is ['-' or '+', ..])
        {
            text = text[1..];
        }

        int length = text.IndexOfAnyExcept(NumberCharacters);
        ReadOnlySpan<char> number = length < 0 ? text : text[..length];
        ReadOnlySpan<char> suffix = text[number.Length..];
        if (number.IsEmpty || number.Count('.') > 1 || number is ".")
        {
            return false;
        }

        error = WrongSuffix;
        if (!TryReadSuffix(suffix, out QuantityFormat format, out int exponent))
        {
            return false;
        }

        error = WrongNumber;
        if (!TryScale(number, format, exponent, out Int128 nanos))
        {
            return false;
        }

        value = Quantity.OfNanos(isNegative ? -nanos : nanos, format);
        return true;
    }

    /// <summary>Uses the largest suffix that leaves an integer.</summary>
    public static string Write(Int128 nanos, int digits, QuantityFormat format)
    {
        if (nanos == 0)
        {
            return "0";
        }

        Int128 one = PowersOfTen[digits];
        // Below 1024, and for fractions, Kubernetes switches to decimal notation.
        if (format == QuantityFormat.BinarySI && nanos % one == 0 && Int128.Abs(nanos / one) >= 1024)
        {
            (Int128 value, int steps) = Reduce(nanos / one, 1024, BinarySuffixes.Length - 1);
            return value.ToString(CultureInfo.InvariantCulture) + BinarySuffixes[steps];
        }

        bool hasSuffix = format != QuantityFormat.DecimalExponent;
        (Int128 mantissa, int thousands) = Reduce(nanos, 1000, hasSuffix ? DecimalSuffixes.Length - 1 : DigitsMax);
        int exponent = (3 * thousands) - digits;
        string suffix = hasSuffix ? DecimalSuffixes[thousands]
            : exponent == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $"e{exponent}");
        return mantissa.ToString(CultureInfo.InvariantCulture) + suffix;
    }

    /// <summary>Returns powers of ten, or of two for binary suffixes.</summary>
    private static bool TryReadSuffix(ReadOnlySpan<char> suffix, out QuantityFormat format, out int exponent)
    {
        format = QuantityFormat.DecimalSI;
        int index = Find(DecimalSuffixes, suffix);
        exponent = (3 * index) - NanoDigits;
        if (index >= 0)
        {
            return true;
        }

        index = Find(BinarySuffixes, suffix);
        if (index > 0)
        {
            format = QuantityFormat.BinarySI;
            exponent = 10 * index;
            return true;
        }

        format = QuantityFormat.DecimalExponent;
        return suffix is ['e' or 'E', _, ..]
            && int.TryParse(suffix[1..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent);
    }

    private static int Find(string[] suffixes, ReadOnlySpan<char> suffix)
    {
        for (int index = 0; index < suffixes.Length; index++)
        {
            if (suffix.SequenceEqual(suffixes[index]))
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>Computes the value in billionths; smaller parts are rounded away from zero.</summary>
    private static bool TryScale(ReadOnlySpan<char> number, QuantityFormat format, int exponent, out Int128 nanos)
    {
        int point = number.IndexOf('.');
        int fraction = point < 0 ? 0 : number.Length - point - 1;
        ReadOnlySpan<char> digits =
            (point < 0 ? number : string.Concat(number[..point], number[(point + 1)..])).TrimStart('0');
        nanos = 0;
        if (digits.Length == 0)
        {
            return true;
        }

        bool isBinary = format == QuantityFormat.BinarySI;
        int shift = NanoDigits - fraction + (isBinary ? 0 : exponent);
        if (digits.Length + Math.Max(0, shift) > DigitsMax)
        {
            return false;
        }

        nanos = Int128.Parse(digits, CultureInfo.InvariantCulture);
        if (isBinary)
        {
            Int128 factor = Int128.One << exponent;
            if (nanos > Int128.MaxValue / factor / PowersOfTen[Math.Max(0, shift)])
            {
                return false;
            }

            nanos *= factor;
        }

        nanos = shift >= 0 ? nanos * PowersOfTen[shift] : DivideRoundingUp(nanos, -shift);
        // apimachinery only caps binary quantities.
        if (isBinary)
        {
            nanos = Int128.Min(nanos, (Int128)long.MaxValue * PowersOfTen[NanoDigits]);
        }

        return true;
    }

    private static Int128 DivideRoundingUp(Int128 value, int digits)
    {
        if (digits > DigitsMax)
        {
            return 1;
        }

        (Int128 whole, Int128 rest) = Int128.DivRem(value, PowersOfTen[digits]);
        return rest == 0 ? whole : whole + 1;
    }

    private static (Int128 Value, int Steps) Reduce(Int128 value, int factor, int stepsMax)
    {
        int steps = 0;
        while (steps < stepsMax && value % factor == 0)
        {
            value /= factor;
            steps++;
        }

        return (value, steps);
    }

    private static Int128[] CreatePowersOfTen()
    {
        var powers = new Int128[DigitsMax + 1];
        powers[0] = 1;
        for (int digits = 1; digits <= DigitsMax; digits++)
        {
            powers[digits] = powers[digits - 1] * 10;
        }

        return powers;
    }
}
