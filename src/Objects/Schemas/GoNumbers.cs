namespace Keelson.Objects.Schemas;

/// <summary>Writes floating-point numbers as Go does: with the fewest digits that keep the value.</summary>
internal static class GoNumbers
{
    /// <summary>encoding/json: with an exponent below 1e-6 and from 1e21.</summary>
    public static string InJson(double number) =>
        Write(number == 0 ? 0 : number, lowest: -6, highest: 20, exponentDigits: 1);

    /// <summary>fmt's %v: with an exponent below 1e-4 and from 1e6.</summary>
    public static string InText(double number) => Write(number, lowest: -4, highest: 5, exponentDigits: 2);

    private static string Write(double number, int lowest, int highest, int exponentDigits)
    {
        string sign = double.IsNegative(number) ? "-" : "";
        (string digits, int exponent) = Split(Math.Abs(number));
        if (exponent < lowest || exponent > highest)
        {
            string power = Math.Abs(exponent).ToString(CultureInfo.InvariantCulture).PadLeft(exponentDigits, '0');
            return $"{sign}{(digits.Length > 1 ? digits.Insert(1, ".") : digits)}e{(exponent < 0 ? '-' : '+')}{power}";
        }

        return sign + (exponent < 0 ? $"0.{new string('0', -exponent - 1)}{digits}"
            : digits.Length > exponent + 1 ? digits.Insert(exponent + 1, ".")
            : digits.PadRight(exponent + 1, '0'));
    }

    /// <summary>The significant digits, and the power of ten of the first.</summary>
    private static (string Digits, int Exponent) Split(double number)
    {
        string[] parts = number.ToString("R", CultureInfo.InvariantCulture).Split('E');
        int point = parts[0].IndexOf('.', StringComparison.Ordinal) is >= 0 and var found ? found : parts[0].Length;
        string all = parts[0].Replace(".", "", StringComparison.Ordinal);
        string digits = all.TrimStart('0');
        int written = parts.Length > 1 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        return digits.Length == 0
            ? ("0", 0)
            : (digits.TrimEnd('0'), written + point - 1 - (all.Length - digits.Length));
    }
}
