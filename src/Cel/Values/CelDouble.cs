namespace Keelson.Cel.Values;

internal sealed class CelDouble(double value) : CelValue
{
    public double Value => value;

    public override CelType Type => CelType.Double;

    public override bool IsZero => value == 0;

    /// <summary>The shortest digits that round-trip, and the power of ten of the first.</summary>
    public static (string Digits, int Exponent) DigitsOf(double number)
    {
        string[] parts = Math.Abs(number).ToString("R", CultureInfo.InvariantCulture).Split('E');
        int point = parts[0].IndexOf('.', StringComparison.Ordinal);
        string all = parts[0].Replace(".", "", StringComparison.Ordinal);
        string digits = all.TrimStart('0');
        int exponent = (point < 0 ? all.Length : point) - 1 - (all.Length - digits.Length)
            + (parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0);
        return digits.Length == 0 ? ("0", 0) : (digits.TrimEnd('0'), exponent);
    }

    /// <summary>With as many digits as needed and no exponent.</summary>
    public static string FormatFixed(double number)
    {
        (string digits, int exponent) = DigitsOf(number);
        return (double.IsNegative(number) ? "-" : "") + (exponent < 0 ? $"0.{new string('0', -exponent - 1)}{digits}"
            : digits.Length <= exponent + 1 ? digits.PadRight(exponent + 1, '0')
            : digits.Insert(exponent + 1, "."));
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => ValueOrder.CompareNumbers(this, other) == 0;

    /// <summary>As Go's %g.</summary>
    public override string ToString()
    {
        if (!double.IsFinite(value))
        {
            return double.IsNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        }

        (string digits, int exponent) = DigitsOf(value);
        return exponent is >= -4 and < 6 ? FormatFixed(value) : string.Create(
            CultureInfo.InvariantCulture,
            $"{(value < 0 ? "-" : "")}{(digits.Length > 1 ? digits.Insert(1, ".") : digits)}e{exponent:+00;-00}");
    }
}
