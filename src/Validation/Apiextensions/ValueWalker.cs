using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>Walks a value together with its schema.</summary>
internal static class ValueWalker
{
    /// <summary>The path of the object itself, as upstream prints it.</summary>
    public static readonly FieldPath Root = FieldPath.Of("<nil>");

    /// <summary>Calls an action for each object and list that the schema describes, outer ones first.</summary>
    /// <param name="field">Null for the root of an object.</param>
    public static void Visit(
        DocumentNode value, Schema? schema, FieldPath? field, Action<DocumentNode, Schema, FieldPath?> visit)
    {
        if (schema is null || value is DocumentScalar)
        {
            return;
        }

        visit(value, schema, field);
        if (value is DocumentList list)
        {
            for (int index = 0; schema.Items is not null && index < list.Elements.Count; index++)
            {
                Visit(list.Elements[index], schema.Items, (field ?? Root).At(index), visit);
            }

            return;
        }

        foreach ((string name, DocumentNode member) in ((DocumentObject)value).Members)
        {
            if (member is not DocumentScalar)
            {
                FieldPath own = schema.Values is null || field is null ? Below(field, name) : field.Key(name);
                Visit(member, schema.Member(name), own, visit);
            }
        }
    }

    public static FieldPath Below(FieldPath? field, string name) => field?.Child(name) ?? FieldPath.Of(name);
}
