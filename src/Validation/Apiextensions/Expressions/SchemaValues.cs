using System.Buffers.Text;
using System.Text.RegularExpressions;
using Keelson.Cel.Values;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>JSON as the values that its schema says (apiserver, pkg/cel/common/valuesunstructured.go).</summary>
internal static partial class SchemaValues
{
    /// <summary>The last name of each unit is a prefix: "days" matches too.</summary>
    private static readonly (string[] Names, long Nanoseconds)[] Units =
    [
        (["NS", "NANO"], 1), (["US", "MICRO"], 1_000), (["MS", "MILLI"], 1_000_000),
        (["S", "SEC"], CelDuration.Second), (["M", "MIN"], 60 * CelDuration.Second),
        (["H", "HR", "HOUR"], 3_600 * CelDuration.Second), (["D", "DAY"], 86_400 * CelDuration.Second),
        (["W", "WK", "WEEK"], 604_800 * CelDuration.Second),
    ];

    public static CelValue Wrap(DocumentNode node, SchemaView view) => (view.Schema.Type, node) switch
    {
        _ when node.IsNull => view.Schema.IsNullable
            ? CelNull.Instance
            : new CelError("invalid data, got null for schema with nullable=false"),
        (SchemaType.Object, DocumentObject members) => new SchemaMapValue(members, view),
        (SchemaType.Array, DocumentList list) => new SchemaListValue(list, view),
        (SchemaType.String, DocumentScalar { Kind: ScalarKind.Text } text) => Formatted(text.Text, view.Schema.Format),
        (SchemaType.Number, DocumentScalar { Kind: ScalarKind.Number } number) =>
            new CelDouble(double.Parse(number.Text, CultureInfo.InvariantCulture)),
        _ => (view.Schema.Type, CelDocument.Wrap(node)) switch
        {
            (SchemaType.Integer or SchemaType.IntOrString, CelInt number) => number,
            (SchemaType.IntOrString, CelString text) => text,
            (SchemaType.Boolean, CelBool flag) => flag,
            (SchemaType.Any, var any) => any,
            (SchemaType.IntOrString, _) =>
                new CelError("invalid data, expected XIntOrString value to be either a string or integer"),
            _ => new CelError($"invalid data, expected {Mismatch(node, view.Schema.Type)}"),
        },
    };

    /// <summary>Go's durations, and any text in which a number has a unit; null for others.</summary>
    public static CelValue? ParseDuration(string text) => CelDuration.Parse(text) ?? ParseWords(text);

    /// <summary>A stored value can have another type than a later schema gives it.</summary>
    private static string Mismatch(DocumentNode found, SchemaType wanted) => wanted switch
    {
        SchemaType.Object => "a map for the provided schema with type=object",
        SchemaType.Array => "an array for the provided schema with type=array",
        SchemaType.String => $"string, got {GoText.TypeOf(found)}",
        SchemaType.Integer => $"int, got {GoText.TypeOf(found)}",
        SchemaType.Number => $"float, got {GoText.TypeOf(found)}",
        _ => $"bool, got {GoText.TypeOf(found)}",
    };

    private static CelValue Formatted(string text, string format) => format switch
    {
        "duration" => ParseDuration(text)
            ?? new CelError($"Invalid duration {text}: unable to parse {text} as duration"),
        "date" => CelTimestamp.Parse($"{text}T00:00:00Z")
            ?? new CelError($"Invalid date formatted string {text}: expected a date such as 2006-01-02"),
        "date-time" =>
            (text.Length == 0 ? new CelTimestamp(0, 0) : CelTimestamp.Parse(text) ?? CelTimestamp.Parse($"{text}Z"))
            ?? new CelError($"Invalid date-time formatted string {text}: expected a time such as 2006-01-02T15:04:05Z"),

        // Upstream decodes only URL-safe base64, and so fails on values that its format check accepts.
        "byte" => text.Replace('-', '+').Replace('_', '/') is var standard && Base64.IsValid(standard)
            ? new CelBytes(Convert.FromBase64String(standard))
            : new CelError($"Invalid byte formatted string {text}: illegal base64 data"),
        _ => new CelString(text),
    };

    /// <summary>"3 days 4h", as kube-openapi reads it (pkg/validation/strfmt/duration.go).</summary>
    private static CelValue? ParseWords(string text)
    {
        Int128? total = null;
        foreach (Match match in CountAndUnit().Matches(text))
        {
            string word = match.Groups[2].Value.Replace('µ', 'u').ToUpperInvariant();
            if (!long.TryParse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture, out long count))
            {
                return null;
            }

            foreach ((string[] names, long nanoseconds) in Units)
            {
                bool isUnit = names.Contains(word) || word.StartsWith(names[^1], StringComparison.Ordinal);
                if (isUnit)
                {
                    total = (total ?? 0) + (Int128)count * nanoseconds;
                }
            }
        }

        return total is { } sum ? CelDuration.Checked(sum) : null;
    }

    [GeneratedRegex(@"(?<![0-9])([0-9]+)\s*([A-Za-zµ]+)")]
    private static partial Regex CountAndUnit();
}
