using System.Text;
using System.Text.RegularExpressions;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: validateNodeDeclaredFeatures.</summary>
internal static partial class DeclaredFeatureRules
{
    private const int BytesMax = 253;

    private static readonly FieldPath Field = FieldPath.Of("status", "declaredFeatures");

    public static void Check(List<string>? features, FieldFaults errors)
    {
        if (features is null || !errors.Features.Has(Feature.NodeDeclaredFeatures))
        {
            return;
        }

        for (int index = 0; index < features.Count; index++)
        {
            string name = features[index];
            int order = index == 0 ? 1 : string.CompareOrdinal(name, features[index - 1]);
            if (order == 0)
            {
                errors.Duplicate(Field.At(index), name);
            }
            else if (order < 0)
            {
                errors.Invalid(Field.At(index), name, "list must be sorted alphabetically");
            }

            if (Validate(name) is { } error)
            {
                errors.Invalid(Field.At(index), name, $"invalid feature name {GoStrings.Quote(name)}: {error}");
            }
        }
    }

    private static string? Validate(string name) =>
        Encoding.UTF8.GetByteCount(name) > BytesMax ? $"must be no more than {BytesMax} characters"
        : FeatureName().IsMatch(name) ? null
        : "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or "
            + "MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";

    [GeneratedRegex(@"\A[A-Z][a-zA-Z0-9]*(?:/[a-zA-Z][a-zA-Z0-9]*)*\z")]
    private static partial Regex FeatureName();
}
