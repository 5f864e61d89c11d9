using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Defaults;

/// <summary>apiextensions-apiserver, pkg/apis/apiextensions/v1/defaults.go.</summary>
internal static class CustomResourceDefinitionDefaults
{
    public static void Apply(CustomResourceDefinition definition)
    {
        CustomResourceDefinitionNames names = definition.Spec.Names;
        if (names.Singular.Length == 0)
        {
            names.Singular = names.Kind.ToLowerInvariant();
        }

        if (names.ListKind.Length == 0 && names.Kind.Length > 0)
        {
            names.ListKind = $"{names.Kind}List";
        }

        definition.Spec.Conversion ??= new CustomResourceConversion { Strategy = "None" };
        if (definition.Spec.Conversion.Webhook is { ClientConfig: null, ConversionReviewVersions: null })
        {
            definition.Spec.Conversion.Webhook = null;
        }

        if (definition.Status.StoredVersions is not { Count: > 0 }
            && definition.Spec.Versions?.Find(version => version.Storage) is { } stored)
        {
            definition.Status.StoredVersions = [stored.Name];
        }
    }
}
