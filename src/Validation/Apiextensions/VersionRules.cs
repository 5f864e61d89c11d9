using System.Text;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Schema, subresources, columns and selectable fields of a definition's versions. A part that is equal in all of them
/// is checked once.
/// </summary>
/// <param name="before">The stored spec; null if it is new.</param>
internal sealed class VersionRules(
    CustomResourceDefinitionSpec spec, CustomResourceDefinitionSpec? before, FieldFaults errors)
{
    private const int WarningBytesMax = 256;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    private readonly List<CustomResourceDefinitionVersion> _all = spec.Versions ?? [];
    private readonly Parts _common = FindCommon(spec.Versions ?? []);

    private readonly ILookup<string, CustomResourceDefinitionVersion> _byName =
        (spec.Versions ?? []).ToLookup(static version => version.Name);

    private readonly ILookup<string, CustomResourceDefinitionVersion> _before =
        (before?.Versions ?? []).ToLookup(static version => version.Name);

    [Flags]
    private enum Parts
    {
        None = 0,
        Schema = 1,
        Subresources = 2,
        Columns = 4,
        Selectable = 8,
    }

    public void CheckEach()
    {
        FieldPath versions = Spec.Child("versions");
        foreach ((int index, CustomResourceDefinitionVersion version) in _all.Index())
        {
            if (version.Schema?.OpenAPIV3Schema is null && FindBefore(version) is not { Schema: null })
            {
                errors.Required(versions.At(index).Child("schema").Child("openAPIV3Schema"));
            }
        }

        foreach ((int index, CustomResourceDefinitionVersion version) in _all.Index())
        {
            FieldPath field = versions.At(index);
            DefinitionNameRules.CheckLabel(version.Name, field.Child("name"), errors);
            if (version.DeprecationWarning is { } warning)
            {
                FieldPath own = field.Child("deprecationWarning");
                errors.InvalidIf(own, warning, Validate(warning, version.Deprecated));
                errors.InvalidIf(own, warning, version.Deprecated ? ValidateLetters(warning) : null);
            }

            Check(version, ~_common, field, field.Child("schema"));
        }
    }

    public void CheckCommon()
    {
        if (_all is [var first, ..])
        {
            Check(_all.Find(HasStatus) ?? first, _common, Spec, Spec.Child("validation"));
        }
    }

    private static bool HasStatus(CustomResourceDefinitionVersion version) => version.Subresources?.Status is not null;

    private static Parts FindCommon(List<CustomResourceDefinitionVersion> all) =>
        all.Skip(1).Aggregate(~Parts.None, (common, version) => common & FindEqual(version, all[0]));

    private static Parts FindEqual(CustomResourceDefinitionVersion left, CustomResourceDefinitionVersion right) =>
        (left.Schema?.DeepEquals(right.Schema) ?? right.Schema is null ? Parts.Schema : 0)
        | (left.Subresources?.DeepEquals(right.Subresources) ?? right.Subresources is null ? Parts.Subresources : 0)
        | (AreEqual(left.AdditionalPrinterColumns, right.AdditionalPrinterColumns, static (a, b) => a.DeepEquals(b))
            ? Parts.Columns
            : 0)
        | (AreEqual(left.SelectableFields, right.SelectableFields, static (a, b) => a.DeepEquals(b))
            ? Parts.Selectable
            : 0);

    private static bool AreEqual<T>(List<T>? left, List<T>? right, Func<T, T, bool> equal) =>
        (left?.Count ?? 0) == (right?.Count ?? 0) && (left ?? []).Zip(right ?? [], equal).All(static same => same);

    private static string? Validate(string warning, bool isDeprecated) =>
        !isDeprecated ? "can only be set for deprecated versions"
        : Encoding.UTF8.GetByteCount(warning) > WarningBytesMax ? $"must be <= {WarningBytesMax} characters long"
        : warning.Length == 0 ? "must not be an empty string"
        : null;

    private static string? ValidateLetters(string warning)
    {
        int index = warning.EnumerateRunes().TakeWhile(IsPrintable).Sum(static letter => letter.Utf8SequenceLength);
        return index < Encoding.UTF8.GetByteCount(warning)
            ? $"must only contain printable UTF-8 characters; non-printable character found at index {index}"
            : null;
    }

    /// <summary>As Go's unicode.IsPrint, for which the only printable space is that of ASCII.</summary>
    private static bool IsPrintable(Rune letter) => letter.Value == ' ' || Rune.GetUnicodeCategory(letter)
        is not ((>= UnicodeCategory.SpaceSeparator and <= UnicodeCategory.PrivateUse)
            or UnicodeCategory.OtherNotAssigned);

    private CustomResourceDefinitionVersion? FindBefore(CustomResourceDefinitionVersion version) =>
        _before[version.Name].FirstOrDefault();

    private void Check(CustomResourceDefinitionVersion version, Parts parts, FieldPath field, FieldPath schemaField)
    {
        JSONSchemaProps? schema = version.Schema?.OpenAPIV3Schema;
        if (parts.HasFlag(Parts.Schema) && schema is not null)
        {
            FieldPath root = schemaField.Child("openAPIV3Schema");
            int start = errors.Count;
            SchemaRules.CheckRoot(schema, HasStatus(_byName[version.Name].First()), root, errors);
            // What was accepted once stays valid, also if it was written under older rules.
            if (!schema.DeepEquals(FindBefore(version)?.Schema?.OpenAPIV3Schema))
            {
                SchemaRules.Check(schema, root, errors);
                errors.InvalidIf(root, "", errors.RefusesSince(start) ? null : SchemaRules.FindUnreadable(schema));
            }
        }

        if (parts.HasFlag(Parts.Subresources) && version.Subresources?.Scale is { } scale)
        {
            VersionPathRules.CheckScale(scale, field.Child("subresources").Child("scale"), errors);
        }

        if (parts.HasFlag(Parts.Columns))
        {
            VersionPathRules.CheckColumns(
                version.AdditionalPrinterColumns ?? [], field.Child("additionalPrinterColumns"), errors);
        }

        if (parts.HasFlag(Parts.Selectable))
        {
            // The same selectable fields must be checked against each version's schema if those differ.
            foreach (CustomResourceDefinitionVersion each in
                _common.HasFlag(Parts.Selectable) && !_common.HasFlag(Parts.Schema) ? _all : [version])
            {
                if (each is { SelectableFields.Count: > 0, Schema.OpenAPIV3Schema: { } own })
                {
                    errors.InvalidIf(
                        field.Child("schema").Child("openAPIV3Schema"), "", SchemaRules.FindUnreadable(own));
                }

                VersionPathRules.CheckSelectable(each, field.Child("selectableFields"), errors);
            }
        }
    }
}
