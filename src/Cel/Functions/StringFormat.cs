using System.Text;
using Keelson.Objects;

namespace Keelson.Cel.Functions;

/// <summary>
/// '%s has %d'.format([a, b]), as version 2 of the extension writes it for en_US (cel-go, ext/formatting.go).
/// </summary>
internal static class StringFormat
{
    private const int PrecisionMax = 1000;

    public static CelValue Run(Operands x)
    {
        (CelList arguments, CostTracker tracker) = (x.List(1), x.Tracker);
        return Expand(x.Text(0), arguments.Count, (clause, index) =>
        {
            CelValue text = Write(clause, arguments[index], tracker);
            tracker.AllocateText(2 * text.Size);
            return text;
        });
    }

    /// <param name="format">With clauses such as %.2f.</param>
    /// <param name="write">Gives the text for a clause and the index of its argument, or an error.</param>
    public static CelValue Expand(ReadOnlySpan<char> format, int count, Func<Clause, int, CelValue> write)
    {
        var result = new StringBuilder();
        for (int index = 0; format.IndexOf('%') is >= 0 and var percent;)
        {
            result.Append(format[..percent]);
            format = format[(percent + 1)..];
            if (format is ['%', ..])
            {
                result.Append('%');
                format = format[1..];
                continue;
            }

            if (index >= count || format.IsEmpty)
            {
                return new CelError(format.IsEmpty ? "unexpected end of string" : $"index {index} out of range");
            }

            if (ReadClause(ref format, out Clause clause) is { } error)
            {
                return new CelError($"could not parse formatting clause: {error}");
            }

            CelValue text = write(clause, index++);
            if (text is CelError)
            {
                return new CelError($"error during formatting: {text}");
            }

            result.Append(text.ToString());
        }

        return new CelString(result.Append(format).ToString());
    }

    public static bool Takes(char clause, CelKind kind) => clause switch
    {
        's' => kind is (>= CelKind.Null and <= CelKind.Map) or CelKind.Type,
        'f' or 'e' => kind is CelKind.Double or CelKind.String,
        'b' => kind is CelKind.Int or CelKind.Uint or CelKind.Bool,
        'x' or 'X' => kind is CelKind.Int or CelKind.Uint or CelKind.String or CelKind.Bytes,
        _ => kind is CelKind.Int or CelKind.Uint,
    };

    public static CelError TypeError(char clause, CelType type) => new(clause switch
    {
        's' => "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, "
            + "and timestamps",
        'd' => "decimal clause can only be used on integers",
        'f' => "fixed-point clause can only be used on doubles",
        'e' => "scientific clause can only be used on doubles",
        'b' => "only integers and bools can be formatted as binary",
        'o' => "octal clause can only be used on integers",
        _ => "only integers, byte buffers, and strings can be formatted as hex",
    } + $", was given {type.Name}");

    private static string? ReadClause(scoped ref ReadOnlySpan<char> format, out Clause clause)
    {
        clause = default;
        int precision = 6;
        if (format[0] == '.')
        {
            int digits = format[1..].IndexOfAnyExceptInRange('0', '9');
            if (digits < 0)
            {
                return "error while parsing precision: could not find end of precision specifier";
            }

            if (!int.TryParse(format.Slice(1, digits), CultureInfo.InvariantCulture, out precision)
                || precision > PrecisionMax)
            {
                return $"error while parsing precision: expected a number up to {PrecisionMax}";
            }

            format = format[(1 + digits)..];
        }

        clause = new Clause(format[0], precision);
        format = format[1..];
        return clause.Letter is 's' or 'd' or 'f' or 'e' or 'b' or 'x' or 'X' or 'o'
            ? null
            : $"unrecognized formatting clause \"{clause.Letter}\"";
    }

    private static CelValue Write(Clause clause, CelValue value, CostTracker tracker) => (clause.Letter, value) switch
    {
        _ when !Takes(clause.Letter, value.Type.Kind) => TypeError(clause.Letter, value.Type),
        ('s', CelList or CelMap) => WritePart(value, tracker),
        ('s' or 'd', _) => Conversions.ToText(value),
        ('f' or 'e', CelDouble or CelString { Value: "NaN" or "Infinity" or "-Infinity" }) =>
            new CelString(WriteNumber(clause, (value as CelDouble ?? (CelDouble)Conversions.ToDouble(value)).Value)),
        ('f' or 'e', _) => TypeError(clause.Letter, value.Type),
        (_, CelBool flag) => new CelString(flag.Value ? "1" : "0"),
        (_, CelInt number) => WriteDigits(clause.Letter, number.Value),
        (_, CelUint number) => WriteDigits(clause.Letter, number.Value),
        _ => WriteHex(clause.Letter, (value as CelBytes)?.Value ?? Encoding.UTF8.GetBytes(((CelString)value).Value)),
    };

    private static CelString WriteHex(char clause, byte[] bytes) =>
        new(clause == 'x' ? Convert.ToHexStringLower(bytes) : Convert.ToHexString(bytes));

    private static CelString WriteDigits(char clause, Int128 number)
    {
        string digits =
            Convert.ToString(unchecked((long)Int128.Abs(number)), clause == 'b' ? 2 : clause == 'o' ? 8 : 16);
        return new CelString((number < 0 ? "-" : "") + (clause == 'X' ? digits.ToUpperInvariant() : digits));
    }

    /// <summary>As golang.org/x/text prints numbers; for %e, cel-go hands it the precision as a width.</summary>
    private static string WriteNumber(Clause clause, double number)
    {
        string text = double.IsNaN(number) ? "NaN"
            : double.IsInfinity(number) ? (number < 0 ? "-∞" : "∞")
            : (number + 0.0)
            .ToString(clause.Letter == 'f' ? $"N{clause.Precision}" : "e6", CultureInfo.InvariantCulture);
        if (clause.Letter == 'e' && text.Split('e') is [var digits, var exponent])
        {
            string power = exponent[1..].TrimStart('0').PadLeft(2, '0');
            text = $"{digits}×10{(exponent[0] == '-' ? "⁻" : "")}"
                + string.Concat(power.Select(static digit => "⁰¹²³⁴⁵⁶⁷⁸⁹"[digit - '0']));
        }

        return clause.Letter == 'e' ? text.PadLeft(clause.Precision) : text;
    }

    /// <summary>Parts of lists and maps are written as literals.</summary>
    private static CelValue WritePart(CelValue value, CostTracker tracker)
    {
        tracker.Descend();
        CelValue text = value switch
        {
            CelList list => Enclose("[", list.Items.Select(item => WritePart(item, tracker)), "]"),
            CelMap map =>
                Enclose("{", map.Keys.Select(key => (Text: WritePart(key, tracker), Value: map.Find(key) ?? key))
                .OrderBy(static entry => entry.Text.ToString(), StringComparer.Ordinal)
                .Select(entry => Enclose($"{entry.Text}:", [WritePart(entry.Value, tracker)], "")), "}"),
            CelString => new CelString(Quoted()),
            CelBytes => Conversions.ToText(value) as CelError ?? (CelValue)new CelString($"b{Quoted()}"),
            CelDuration or CelTimestamp => new CelString($"{value.Type}({Quoted()})"),
            CelDouble number => new CelString(
                double.IsFinite(number.Value) ? number.Value.ToString("F6", CultureInfo.InvariantCulture) : Quoted()),
            _ => Takes('s', value.Type.Kind)
                ? Conversions.ToText(value)
                : new CelError($"no formatting function for {value.Type.Name}"),
        };
        tracker.AllocateText(128 + text.Size);
        return text;

        string Quoted() => GoStrings.Quote(value.ToString() ?? "");
    }

    private static CelValue Enclose(string before, IEnumerable<CelValue> parts, string after)
    {
        List<CelValue> texts = [.. parts];
        return texts.Find(static text => text is CelError) ?? new CelString(before + string.Join(", ", texts) + after);
    }

    public readonly record struct Clause(char Letter, int Precision);
}
