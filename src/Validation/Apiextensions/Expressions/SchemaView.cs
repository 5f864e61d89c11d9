using Keelson.Cel.Syntax;
using Keelson.Cel.Types;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>A schema as rules see it (apiserver, pkg/cel/common/schemas.go).</summary>
/// <param name="Schema">Structural.</param>
/// <param name="IsResource">The schema's values have an apiVersion, a kind and names in their metadata.</param>
internal readonly record struct SchemaView(Schema Schema, bool IsResource)
{
    private static readonly Schema Text = new() { Type = SchemaType.String };

    private static readonly Schema Metadata = new()
    {
        Type = SchemaType.Object,
        Properties = new Dictionary<string, Schema> { ["name"] = Text, ["generateName"] = Text },
    };

    /// <summary>The names of its members are fields, and escaped; those of a map are keys.</summary>
    public bool HasFields => Schema.Values is null;

    /// <summary>The schema of the items of a list, or the values of a map.</summary>
    public SchemaView? Element => (Schema.Items ?? Schema.Values) is { } element ? Of(element) : null;

    /// <summary>Rules cannot see values without a type, or lists and maps of such values.</summary>
    public bool HasType => Schema.Type != SchemaType.Any && (Element?.HasType ?? Schema.Type != SchemaType.Array);

    public string TypeName => Schema.Type switch
    {
        SchemaType.Object => "object",
        SchemaType.Array => "array",
        SchemaType.String => "string",
        SchemaType.Integer => "integer",
        SchemaType.Number => "number",
        SchemaType.Boolean => "boolean",
        _ => "",
    };

    /// <summary>
    /// Unless all of these are declared, the schema's declarations of the others are ignored, including their lengths.
    /// </summary>
    private bool DeclaresNames => IsText(Schema, "apiVersion") && IsText(Schema, "kind")
        && Schema.Properties.GetValueOrDefault("metadata") is { } metadata
        && IsText(metadata, "name") && IsText(metadata, "generateName");

    public static SchemaView Of(Schema schema) => new(schema, schema.IsEmbedded);

    public SchemaView? Member(string name) =>
        IsResource && Schema.IsImplicit(name) && !DeclaresNames ? Of(name == "metadata" ? Metadata : Text)
        : Schema.Member(name) is { } member ? Of(member)
        : null;

    /// <summary>The property that a rule names so, escaped; null if there is none that it can see.</summary>
    public SchemaView? Field(string field) => PropertyNames.Unescape(field) is var name
        && HasFields && PropertyNames.Escape(name) == field && Member(name) is { HasType: true } member ? member : null;

    /// <param name="name">For an object; those below it are named by their paths.</param>
    public CelType ToType(string name)
    {
        SchemaView view = this;
        return (Schema.Type, Schema.Format, Element) switch
        {
            (SchemaType.Array, _, { } item) => CelType.ListOf(item.ToType($"{name}.@idx")),
            (SchemaType.Object, _, { } value) => CelType.MapOf(CelType.String, value.ToType($"{name}.@elem")),
            (SchemaType.Object, _, _) => CelType.Object(name, field => view.FieldType(name, field)),
            (SchemaType.String, "byte", _) => CelType.Bytes,
            (SchemaType.String, "duration", _) => CelType.Duration,
            (SchemaType.String, "date" or "date-time", _) => CelType.Timestamp,
            (SchemaType.String, _, _) => CelType.String,
            (SchemaType.Integer, _, _) => CelType.Int,
            (SchemaType.Number, _, _) => CelType.Double,
            (SchemaType.Boolean, _, _) => CelType.Bool,
            _ => CelType.Dyn,
        };
    }

    private static bool IsText(Schema schema, string name) =>
        schema.Properties.GetValueOrDefault(name)?.Type == SchemaType.String;

    private CelType? FieldType(string owner, string field)
    {
        if (ReservedWords.Contains(field))
        {
            field = $"__{field}__";
        }

        return Field(field)?.ToType($"{owner}.{field}");
    }
}
