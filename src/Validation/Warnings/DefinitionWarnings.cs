using Keelson.Objects.ApiextensionsV1;
using Keelson.Validation.Apiextensions;

namespace Keelson.Validation.Warnings;

/// <summary>Definitions and their objects (apiextensions-apiserver, pkg/registry).</summary>
internal static class DefinitionWarnings
{
    /// <summary>Formats of strings that nobody checks.</summary>
    public static IEnumerable<string> Of(CustomResourceDefinition definition, KubernetesVersion served) =>
        (definition.Spec.Versions ?? []).Select(static version => version.Schema?.OpenAPIV3Schema)
            .OfType<JSONSchemaProps>().SelectMany(SchemaParts.All)
            .Where(static part => part is { Type: "string", Format.Length: > 0 })
            .Select(static part => part.Format).Distinct().Where(format => StringFormats.Find(format, served) is null)
            .Select(static format => $"unrecognized format {GoStrings.Quote(format)}");

    /// <summary>Warns about finalizer names that built-in kinds refuse.</summary>
    public static IEnumerable<string> OfFinalizers(IEnumerable<string> finalizers) => finalizers
        .Where(static name => name is not ("kubernetes" or "orphan" or "foregroundDeletion")
            && !name.Contains('/', StringComparison.Ordinal))
        .Select(static name =>
            $"metadata.finalizers: {GoStrings.Quote(name)}: prefer a domain-qualified finalizer name "
            + (name.Contains('.', StringComparison.Ordinal) ? "including a path (/) " : "")
            + "to avoid accidental conflicts with other finalizer writers");
}
