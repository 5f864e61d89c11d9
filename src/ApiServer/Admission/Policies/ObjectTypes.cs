using Keelson.Cel.Types;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// The type of a kind's objects, for warnings. Fields are looked up when an expression names them, so a large schema
/// costs nothing (apiserver, pkg/cel/common/schemas.go).
/// </summary>
internal static class ObjectTypes
{
    public static CelType Of(KindDescription kind)
    {
        // The schema of a custom kind says little about metadata.
        Schema metadata = Objects.CoreV1.ConfigMap.Definition.Schema.Member("metadata") ?? Schema.Anything;
        CelType own = Of(kind.Schema, kind.Name);
        return !own.HasFields ? own : CelType.Object(kind.Name, field => field switch
        {
            "apiVersion" or "kind" => CelType.String,
            "metadata" => Of(metadata, $"{kind.Name}.metadata"),
            _ => own.FindField(field),
        });
    }

    private static CelType Of(Schema? schema, string name) => schema?.Type switch
    {
        SchemaType.Boolean => CelType.Bool,
        SchemaType.Integer => CelType.Int,
        SchemaType.Number => CelType.Double,
        SchemaType.String => schema.Format switch
        {
            "byte" => CelType.Bytes,
            "duration" => CelType.Duration,
            "date" or "date-time" => CelType.Timestamp,
            _ => CelType.String,
        },
        SchemaType.Array => CelType.ListOf(Of(schema.Items, $"{name}.@idx")),
        SchemaType.Object when schema.Values is { } values =>
            CelType.MapOf(CelType.String, Of(values, $"{name}.@elem")),
        // Policies see fields by their own names, and unknown ones that were kept.
        SchemaType.Object when !schema.PreservesUnknown && !schema.IsEmbedded => CelType.Object(
            name, field => schema.Member(field) is { } member ? Of(member, $"{name}.{field}") : null),
        _ => CelType.Dyn,
    };
}
