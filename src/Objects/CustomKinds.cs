using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;
using Keelson.Objects.Schemas;

namespace Keelson.Objects;

/// <summary>
/// Builds kind descriptions from a CustomResourceDefinition, like those generated for built-in kinds.
/// </summary>
internal static class CustomKinds
{
    /// <summary>Keeps nothing of the definition that is large.</summary>
    /// <param name="definition">The definition's accepted names count, if it has any.</param>
    /// <param name="version">One of the definition's versions.</param>
    /// <param name="compiler">Shares parts of schemas with other kinds.</param>
    public static KindDescription Describe(
        CustomResourceDefinition definition, CustomResourceDefinitionVersion version, SchemaCompiler compiler)
    {
        CustomResourceDefinitionNames names =
            definition.Status.AcceptedNames is { Kind.Length: > 0 } accepted ? accepted : definition.Spec.Names;
        Schema schema = version.Schema?.OpenAPIV3Schema is { } source && !definition.Spec.PreserveUnknownFields
            ? compiler.Compile(source)
            : Schema.Anything;
        var columns = new CustomColumns(version.AdditionalPrinterColumns);
        KindDescription kind = null!;
        return kind = new KindDescription(
            (ref JsonObjectReader json) => CustomObject.ReadJson(ref json, kind),
            _ => throw new ObjectFormatException($"{kind} has no protobuf encoding"),
            columns.Describe)
        {
            Group = definition.Spec.Group,
            Version = version.Name,
            Name = names.Kind,
            Plural = names.Plural,
            SingularName = names.Singular,
            ListName = names.ListKind,
            ShortNames = names.ShortNames ?? [],
            Categories = names.Categories ?? [],
            IsNamespaced = definition.Spec.Scope == "Namespaced",
            Verbs = [],
            Subresources = [.. SubresourcesOf(version.Subresources)],
            Table = PartialObjectMetadata.OwnTable,
            Shape = SchemaShape.Of(schema),
            Schema = schema,
            SelectableFields =
            [
                .. from selectable in version.SelectableFields ?? []
                   let path = selectable.JsonPath.TrimStart('.')
                   select new Tables.SelectableField(path, [path], Absent: ""),
            ],
            Custom = new CustomVersion(columns, version.Subresources?.Scale)
            {
                StorageVersion = (definition.Spec.Versions?.Find(static version => version.Storage) ?? version).Name,
                Source = $"{definition.Metadata.Uid} {definition.Metadata.Generation}",
            },
        };
    }

    private static IEnumerable<string> SubresourcesOf(CustomResourceSubresources? subresources)
    {
        if (subresources?.Status is not null)
        {
            yield return "status";
        }

        if (subresources?.Scale is not null)
        {
            yield return "scale";
        }
    }
}
