using Keelson.Objects.ApiextensionsV1;
using Keelson.Validation.Apiextensions;

namespace Keelson.Validation.Warnings;

/// <summary>Definitions and their objects (apiextensions-apiserver, pkg/registry).</summary>
internal static class DefinitionWarnings
{
    /// <summary>Formats that nobody checks.</summary>
    public static IEnumerable<string> Of(CustomResourceDefinition definition, FeatureSet features) =>
        (definition.Spec.Versions ?? []).Select(static version => version.Schema?.OpenAPIV3Schema)
            .OfType<JSONSchemaProps>().SelectMany(SchemaParts.All)
            .Where(part => part.Format.Length > 0 && !IsFormatKnown(part, features))
            .Select(static part => $"unrecognized format {GoStrings.Quote(part.Format)}").Distinct();

    /// <summary>Warns about finalizer names that built-in kinds refuse.</summary>
    public static IEnumerable<string> OfFinalizers(IEnumerable<string> finalizers) => finalizers
        .Where(static name => name is not ("kubernetes" or "orphan" or "foregroundDeletion")
            && !name.Contains('/', StringComparison.Ordinal))
        .Select(static name =>
            $"metadata.finalizers: {GoStrings.Quote(name)}: prefer a domain-qualified finalizer name "
            + (name.Contains('.', StringComparison.Ordinal) ? "including a path (/) " : "")
            + "to avoid accidental conflicts with other finalizer writers");

    private static bool IsFormatKnown(JSONSchemaProps schema, FeatureSet features) => schema.Type switch
    {
        not "string" when !features.Has(Feature.NumberFormats) => true,
        "string" or "" => StringFormats.Find(schema.Format, features) is not null,
        "integer" => schema.Format is "int32" or "int64",
        "number" => schema.Format is "float" or "double",
        _ => false,
    };
}
