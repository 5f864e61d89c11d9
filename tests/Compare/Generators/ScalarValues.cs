using System.Text.Json.Nodes;
using Keelson.Objects.Tables;

namespace Keelson.Compare.Generators;

/// <summary>Values for each type of field: plausible ones first, then those at and just beyond common limits.</summary>
internal static class ScalarValues
{
    /// <summary>For a field of any type.</summary>
    public const string Anything = """1, 1.5, "a", true, {}, {"a":1}, {"b":{"a":"x"}}, [], ["a"]""";

    public static IReadOnlyList<string> OddTexts { get; } =
        ["", "", "A b", "Up-", "a.b", "example.com/a", "/a", "../a", "*", "1", "é", new('a', 64), new('a', 254)];

    /// <summary>A value that is listed twice is picked more often.</summary>
    public static IEnumerable<JsonNode> Of(FieldType type) => type == FieldType.Text
        ? OddTexts.Prepend("a").Select(static text => (JsonNode)text)
        : JsonNode.Parse($"[{Listed(type)}]")!.AsArray().Select(static value => value!.DeepClone());

    private static string Listed(FieldType type) => type switch
    {
        FieldType.Bool => "true, false",
        FieldType.Int32 or FieldType.Int64 => "1, 1, 0, 0, 2, 3, 10, 80, -1, 101, 3600, 65536, 2147483647",
        FieldType.Double => "1, 0, 2, 0.5, -1.5, 100",
        FieldType.Bytes => """ "YQ==", "", "e30=", "/w==" """,
        FieldType.Time => """ "2001-02-03T04:05:06Z", "2002-02-03T04:05:06+01:00" """,
        FieldType.MicroTime => """ "2001-02-03T04:05:06.000007Z", "2002-02-03T04:05:06.000000Z" """,
        FieldType.Quantity => """ "1", "0", 2, "100m", "0.5", "2Mi", "1Gi", "1024Mi", "1e3", "-1", "0.0001" """,
        FieldType.IntOrString => """1, 0, 80, -1, 65536, "web", "0%", "50%", "101%", "1", "" """,
        FieldType.Strings => """["a"], [], ["a", "b"]""",
        _ => Anything,
    };
}
