using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Columns;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.Custom;

/// <summary>
/// The table of a custom kind: the name, and what the paths of its definition find (apiextensions-apiserver,
/// pkg/registry/customresource/tableconvertor).
/// </summary>
internal sealed class CustomColumns
{
    private static readonly CustomResourceColumnDefinition Age = new()
    {
        Name = "Age",
        Type = "date",
        Description = "How long ago the server created it.",
        JsonPath = ".metadata.creationTimestamp",
    };

    private readonly List<(CustomResourceColumnDefinition Column, JsonPath Path)> _columns = [];

    /// <param name="declared">The table ends before the first one whose path cannot be read.</param>
    public CustomColumns(List<CustomResourceColumnDefinition>? declared)
    {
        foreach (CustomResourceColumnDefinition column in declared is { Count: > 0 } ? declared : [Age])
        {
            if (JsonPath.Parse(column.JsonPath) is not { } path)
            {
                return;
            }

            _columns.Add((column, path));
        }
    }

    public IReadOnlyList<ColumnDefinition> Describe() =>
    [
        new("Name", "string", "Unique among the objects of its kind in its namespace.") { Format = "name" },
        .. _columns.Select(static each => each.Column).Select(static column => new ColumnDefinition(
            column.Name,
            column.Type,
            CellText.Or(
                column.Description, $"Custom resource definition column (in JSONPath format): {column.JsonPath}"))
        {
            Format = column.Format,
            Priority = column.Priority,
        }),
    ];

    public void WriteCells(string name, DocumentObject whole, TableRow row)
    {
        row.Add(name);
        foreach ((CustomResourceColumnDefinition column, JsonPath path) in _columns)
        {
            row.Add(CellOf(path.Find(whole) is [var first, ..] ? first : null, column.Type, row.Now));
        }
    }

    /// <summary>Null for a value that is missing or of another type. Anything can be shown as a string.</summary>
    private static DocumentScalar CellOf(DocumentNode? found, string type, DateTimeOffset now) => (type, found) switch
    {
        ("string", { IsNull: true }) => new(ScalarKind.Text, "<no value>"),
        (_, null or { IsNull: true }) => DocumentScalar.Null,
        ("string", DocumentScalar { Kind: ScalarKind.Number } number) =>
            new(ScalarKind.Text, Documents.PrintNumber(number)),
        ("string", DocumentScalar scalar) => new(ScalarKind.Text, scalar.Text),
        ("string", _) => new(ScalarKind.Text, GoText.EscapeHtml(Documents.TextOf(found))),
        ("integer", DocumentScalar { Kind: ScalarKind.Number } number) => Truncate(number),
        ("number", DocumentScalar { Kind: ScalarKind.Number } number) => number,
        ("boolean", DocumentScalar { Kind: ScalarKind.Bool } truth) => truth,
        ("date", DocumentScalar { Kind: ScalarKind.Text } time) => new(ScalarKind.Text, AgeOf(time.Text, now)),
        _ => DocumentScalar.Null,
    };

    private static DocumentScalar Truncate(DocumentScalar number) => Documents.IntegerOf(number) is null
        ? new(ScalarKind.Number, long.CreateSaturating(double.Parse(number.Text, CultureInfo.InvariantCulture))
            .ToString(CultureInfo.InvariantCulture))
        : number;

    private static string AgeOf(string text, DateTimeOffset now) =>
        text is "" or "null" ? CellText.Unknown
        : HasSecondsAndZone(text)
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? HumanDuration.Since(time.UtcTicks == 0 ? null : time, now)
        : "<invalid>";

    private static bool HasSecondsAndZone(string time) =>
        time.Length > 19 && time[10] == 'T' && time[16] == ':' && (time[^1] == 'Z' || time[^6] is '+' or '-');
}
