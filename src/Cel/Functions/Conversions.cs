using System.Text;
using System.Text.Unicode;
using Keelson.Cel.Costs;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>The type conversion functions, which parse numbers as Go does.</summary>
internal static class Conversions
{
    private const double TwoTo63 = 9_223_372_036_854_775_808.0;

    public static IEnumerable<Overload> All() =>
    [
        Global("type", [Library.A, T.TypeOf(Library.A)], static x => new CelTypeValue(x[0].Type)),
        Global("dyn", [Library.A, T.Dyn], static x => x[0]),
        .. From("bool", ToBool, T.Bool, T.String),
        .. From("bytes", static value => value, T.Bytes),
        Global("bytes", [T.String, T.Bytes], ToBytes, CallCosts.ToBytes),
        .. From("double", ToDouble, T.Double, T.Int, T.String, T.Uint),
        .. From("duration", ToDuration, T.Duration, T.Int, T.String),
        .. From("int", ToInt, T.Int, T.Double, T.Duration, T.String, T.Timestamp, T.Uint),
        .. From("string", ToText, T.String, T.Bool),
        Global("string", [T.Bytes, T.String], FromBytes, CallCosts.FromBytes),
        .. From("string", ToText, T.String, T.Double, T.Duration, T.Int, T.Timestamp, T.Uint).Skip(1),
        .. From("timestamp", ToTimestamp, T.Timestamp, T.Int, T.String),
        .. From("uint", ToUint, T.Uint, T.Double, T.Int, T.String),
    ];

    /// <summary>An int is declared as an operand, and always refused (cel-go, common/types/int.go).</summary>
    public static CelValue ToDuration(CelValue value) =>
        (value is CelString text ? CelDuration.Parse(text.Value) : null) ?? (CelValue)Refuse(value, T.Duration);

    public static CelValue ToTimestamp(CelValue value) => value switch
    {
        CelInt seconds => CelTimestamp.Checked((Int128)seconds.Value * CelDuration.Second),
        _ => (value is CelString text ? CelTimestamp.Parse(text.Value) : null) ?? Refuse(value, T.Timestamp),
    };

    public static CelValue ToText(CelValue value) => value is CelBytes bytes && !Utf8.IsValid(bytes.Value)
        ? new CelError("invalid UTF-8 in bytes, cannot convert to string")
        : new CelString(value.ToString() ?? "");

    public static CelValue ToDouble(CelValue value) => value switch
    {
        CelInt number => new CelDouble(number.Value),
        CelUint number => new CelDouble(number.Value),
        CelString text when ParseDouble(text.Value) is { } number => new CelDouble(number),
        _ => Refuse(value, T.Double),
    };

    /// <param name="convert">Not called for a value that has the type already.</param>
    /// <param name="types">The types of the operand; the first is also that of the result.</param>
    private static IEnumerable<Overload> From(string function, Func<CelValue, CelValue> convert, params T[] types) =>
        types.Select(type => Global(function, [type, types[0]], x =>
        {
            x.Tracker.Work(type == types[0] ? 0 : x[0].Size / 4);
            return type == types[0] ? x[0] : convert(x[0]);
        }));

    private static CelError Refuse(CelValue value, T type) =>
        new($"type conversion error from '{value.Type.Name}' to '{type.Name}'");

    private static CelBytes ToBytes(Operands x)
    {
        x.Tracker.AllocateText(x[0].Size);
        return new CelBytes(Encoding.UTF8.GetBytes(x.Text(0)));
    }

    private static CelValue FromBytes(Operands x)
    {
        x.Tracker.AllocateText(x[0].Size);
        return ToText(x[0]);
    }

    private static CelValue ToBool(CelValue value) => value.ToString() switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => CelBool.True,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => CelBool.False,
        _ => Refuse(value, T.Bool),
    };

    private static CelValue ToInt(CelValue value) => value switch
    {
        CelUint number => CelInt.Checked(number.Value),
        CelDouble number =>
            Math.Abs(number.Value) < TwoTo63 ? new CelInt((long)number.Value) : CelError.IntegerOverflow,
        CelDuration duration => new CelInt(duration.Nanoseconds),
        CelTimestamp time => new CelInt(time.Seconds),
        CelString { Value: [.., not '\0'] text } when long.TryParse(
            text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) => new CelInt(number),
        _ => Refuse(value, T.Int),
    };

    private static CelValue ToUint(CelValue value) => value switch
    {
        CelInt number => CelUint.Checked(number.Value),
        CelDouble number =>
            number.Value is >= 0 and < 2 * TwoTo63 ? new CelUint((ulong)number.Value) : CelError.UnsignedOverflow,
        CelString { Value: [.., not '\0'] text } when ulong.TryParse(
            text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) => new CelUint(number),
        _ => Refuse(value, T.Uint),
    };

    private static double? ParseDouble(string text) => text.ToUpperInvariant() switch
    {
        "NAN" => double.NaN,
        "INF" or "+INF" or "INFINITY" or "+INFINITY" => double.PositiveInfinity,
        "-INF" or "-INFINITY" => double.NegativeInfinity,
        [.., not '\0'] when double.TryParse(
            text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
            CultureInfo.InvariantCulture, out double number) && double.IsFinite(number) => number,
        _ => null,
    };
}
