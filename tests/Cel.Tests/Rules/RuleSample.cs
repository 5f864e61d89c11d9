using System.Text;
using Keelson.Objects;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions.Expressions;

namespace Keelson.Cel.Tests.Rules;

/// <summary>
/// Schemas and objects with the one field "v". In their JSON, ` stands for " and RULES for the rules' key.
/// </summary>
internal static class RuleSample
{
    public static Schema Compile(string field)
    {
        string schema = $"{{`type`:`object`,`properties`:{{`v`:{field}}}}}";
        string json = $$"""{"spec":{"versions":[{"schema":{"openAPIV3Schema":{{schema}} } }]} }""";
        var definition =
            (CustomResourceDefinition)ObjectJson.Read(
                KindOf<CustomResourceDefinition>(), Encoding.UTF8.GetBytes(Expand(json)));
        return new SchemaCompiler().Compile(definition.Spec.Versions![0].Schema!.OpenAPIV3Schema!);
    }

    public static string[] Refusals(string field)
    {
        var errors = new FieldFaults { Features = FeatureSet.Oldest };
        ValidSchemaParts all = new([]) { IsEmpty = false, HasValidStructureAndDefaults = true };
        ExpressionRules.Check(Compile(field), FieldPath.Of("s"), all, errors);
        return Show(errors);
    }

    /// <returns>Errors, and then warnings.</returns>
    public static string[] Failures(string field, string value, string? before = null)
    {
        var errors = new FieldFaults { Features = FeatureSet.Oldest };
        IReadOnlyList<string> warnings =
            ExpressionCheck.Check(Object(value), before is null ? null : Object(before), Compile(field), errors);
        return [.. Show(errors), .. warnings.Select(static warning => $"warning {warning}")];
    }

    private static KindDescription KindOf<T>()
        where T : IDescribedKind => T.Definition;

    private static DocumentObject Object(string value) => (DocumentObject)Sample.Json(Expand($"{{`v`:{value}}}"));

    private static string Expand(string json) =>
        json.Replace('`', '"').Replace("RULES", "\"x-kubernetes-validations\"", StringComparison.Ordinal);

    private static string[] Show(FieldFaults errors) =>
        [.. errors.All.Select(static error => $"{error.Field}: {error.Message}")];
}
