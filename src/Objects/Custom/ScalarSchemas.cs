using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Custom;

/// <summary>
/// Schemas that admit only what a scalar type can hold. Formats alone do not: servers ignore int32, and take more for a
/// date-time or a uuid than .NET does.
/// </summary>
internal static class ScalarSchemas
{
    private const string Clock = @"([01]\d|2[0-3]):[0-5]\d:[0-5]\d";
    private const string Ticks = @"(\.\d{1,7})?";
    private const string Fraction = @"(\.\d{1,9})?";
    private const string Hex = "[0-9a-fA-F]";
    private const string Group = Hex + "{1,4}";

    /// <summary>The numbers of digits keep it below Go's 290 years.</summary>
    private const string GoDuration = $$"""0|-?(\d{1,5}{{Fraction}}h|\d{1,7}{{Fraction}}([nuµm]?s|m)){1,6}""";

    private const string NetDuration = $$"""-?((\d{1,7}\.)?{{Clock}}{{Ticks}}|10675199\.02:48:05\.4775807)""";

    /// <summary>The numbers of digits keep it below the 10^29 of <see cref="Quantity"/>.</summary>
    private const string Amount = @"[+-]?(\d{1,20}(\.\d{0,9})?([numkMG]|[KMG]i)?|(\d{1,11}(\.\d{0,9})?|\.\d{1,9})"
        + @"([numkMGTPE]|[KMGTPE]i|[eE](-\d\d?|\+?(\d|1[0-8])))?)";

    private const string Host = @"(\w[\w-]{0,62}\.)*\w[\w-]{0,62}\.?"
        + $$"""|\[(({{Group}}:){7}|({{Group}}:){1,6}:|(({{Group}}:){1,3}|:):({{Group}}:){0,3}){{Group}}\]""";

    private const string Port = @"[0-5]?\d{1,4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5]";

    /// <summary>A URL with a host, a path, or one of the common forms without a host.</summary>
    private const string Url = $@"[a-zA-Z][a-zA-Z0-9+.-]+://([\w.~%:!$&'()*+,;=-]+@)?({Host})(:({Port}))?([/?#].*)?"
        + @"|((file|unix)://)?/([\w.~%-]+([/?#].*)?)?|(urn|tel|data|jdbc):\w.*|mailto:[\w.+-]+@(\w[\w-]*\.)*\w+";

    private static readonly Dictionary<Type, Func<JSONSchemaProps>> ByType = new()
    {
        [typeof(string)] = static () => new() { Type = "string" },
        [typeof(bool)] = static () => new() { Type = "boolean" },
        [typeof(sbyte)] = static () => Integer(sbyte.MinValue, sbyte.MaxValue),
        [typeof(byte)] = static () => Integer(0, byte.MaxValue),
        [typeof(short)] = static () => Integer(short.MinValue, short.MaxValue),
        [typeof(ushort)] = static () => Integer(0, ushort.MaxValue),
        [typeof(int)] = static () => Integer(int.MinValue, int.MaxValue, "int32"),
        [typeof(uint)] = static () => Integer(0, uint.MaxValue),
        [typeof(long)] = static () => Integer(null, null, "int64"),
        [typeof(ulong)] = static () => Integer(0, null),
        [typeof(UInt128)] = static () => Integer(0, null),
        [typeof(Half)] = static () => new() { Type = "number", Minimum = -65504, Maximum = 65504 },
        [typeof(float)] = Number,
        [typeof(double)] = static () => new() { Type = "number" },
        [typeof(decimal)] = Number,
        [typeof(char)] = static () => Text(@"[\x00-\x{FFFF}]"),
        [typeof(byte[])] = Bytes,
        [typeof(Memory<byte>)] = Bytes,
        [typeof(ReadOnlyMemory<byte>)] = Bytes,
        [typeof(Guid)] = static () => Text($$"""{{Hex}}{8}(-{{Hex}}{4}){3}-{{Hex}}{12}""", "uuid"),
        [typeof(Uri)] = static () => Text(Url, "uri", except: "^(?i)(file://[^/]*[:@]|mailto://)"),
        [typeof(Version)] = static () => Text(@"\d{1,9}(\.\d{1,9}){1,3}"),
        [typeof(DateTime)] = static () => Time(Fraction),
        [typeof(DateTimeOffset)] = static () => Time(Fraction),
        [typeof(DateOnly)] = static () => Text(@"\d{4}-\d\d-\d\d", "date", except: "^0000"),
        [typeof(TimeOnly)] = static () => Text($@"{Clock}{Ticks}|([01]\d|2[0-3]):[0-5]\d"),
        [typeof(TimeSpan)] = static () => Text($"{GoDuration}|{NetDuration}"),
        [typeof(MetricsV1beta1.Duration)] = static () => Text(GoDuration),
        [typeof(Quantity)] = static () => new() { XKubernetesIntOrString = true, Pattern = $"^{Amount}$" },
        [typeof(IntOrString)] =
            static () => new() { XKubernetesIntOrString = true, Minimum = int.MinValue, Maximum = int.MaxValue },
    };

    public static JSONSchemaProps Anything() => new() { XKubernetesPreserveUnknownFields = true };

    public static JSONSchemaProps ListOf(JSONSchemaProps item) =>
        new() { Type = "array", Items = new() { Schema = item } };

    public static JSONSchemaProps MapOf(JSONSchemaProps value) =>
        new() { Type = "object", AdditionalProperties = new() { Allows = true, Schema = value } };

    /// <summary>A new schema; null for a type that has none here.</summary>
    public static JSONSchemaProps? Find(Type type) => ByType.GetValueOrDefault(type)?.Invoke();

    /// <summary>.NET has no zone beyond 14 hours, and no time outside of the years 1 to 9999 in UTC.</summary>
    /// <param name="fraction">The pattern of what follows the seconds.</param>
    public static JSONSchemaProps Time(string fraction) => Text(
        $@"[\d-]+T{Clock}{fraction}(Z|[+-]((0\d|1[0-3]):[0-5]\d|14:00))",
        "date-time",
        except: @"^(0000|0001-01-01T.*\+.*[1-9]|9999-12-31T.*-.*[1-9])");

    public static JSONSchemaProps Text(string pattern, string format = "", string? except = null) => new()
    {
        Type = "string",
        Format = format,
        Pattern = $"^({pattern})$",
        Not = except is null ? null : new() { Pattern = except },
    };

    private static JSONSchemaProps Integer(double? min, double? max, string format = "") =>
        new() { Type = "integer", Format = format, Minimum = min, Maximum = max };

    /// <summary>For a whole number, Kubernetes converts the bounds to 64 bits, where wider ones overflow.</summary>
    private static JSONSchemaProps Number() => new() { Type = "number", Minimum = -9.2e18, Maximum = 9.2e18 };

    /// <summary>.NET refuses base64 whose unused bits are not zero.</summary>
    private static JSONSchemaProps Bytes() =>
        new() { Type = "string", Format = "byte", Pattern = "([^=]|[AEIMQUYcgkosw048]=|[AQgw]==)$" };
}
