using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// CustomResourceDefinitions (apiextensions-apiserver, pkg/apis/apiextensions/validation). Upstream validates an
/// internal form, which moves what all versions have in common up into the spec, and its errors use those paths.
/// </summary>
internal sealed class DefinitionRules : RulesOf<CustomResourceDefinition>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Versions = Spec.Child("versions");
    private static readonly FieldPath AcceptedNames = FieldPath.Of("status", "acceptedNames");

    protected override void Check(CustomResourceDefinition value, FieldFaults errors) =>
        Check(value, before: null, errors);

    protected override void CheckNew(CustomResourceDefinition value, FieldFaults errors)
    {
        foreach ((string field, string name) in (ReadOnlySpan<(string, string)>)
            [("generateName", value.Metadata.GenerateName), ("name", value.Metadata.Name)])
        {
            if (name.Length > 0 && name != $"{value.Spec.Names.Plural}.{value.Spec.Group}")
            {
                FieldFaults target = field == "generateName" ? errors.Strict : errors;
                target.Invalid(FieldPath.Of("metadata", field), name, "must be spec.names.plural+\".\"+spec.group");
            }
        }

        Check(value, errors);
    }

    protected override void CheckChange(
        CustomResourceDefinition value, CustomResourceDefinition before, FieldFaults errors) =>
        Check(value, before, errors);

    protected override void CheckStatusChange(
        CustomResourceDefinition value, CustomResourceDefinition before, FieldFaults errors) =>
        DefinitionNameRules.Check(value.Status.AcceptedNames, AcceptedNames, errors);

    private static void Check(CustomResourceDefinition value, CustomResourceDefinition? before, FieldFaults errors)
    {
        CustomResourceDefinitionSpec spec = value.Spec;
        var versions = new VersionRules(spec, before?.Spec, errors);
        DefinitionNameRules.CheckGroup(spec.Group, Spec.Child("group"), errors);
        CheckChoice(spec.Scope, Spec.Child("scope"), errors, "Cluster", "Namespaced");
        versions.CheckEach();
        CheckVersionList(spec.Versions ?? [], errors);
        DefinitionNameRules.CheckSpecNames(spec.Names, Spec.Child("names"), errors);
        versions.CheckCommon();
        ConversionRules.Check(spec, before, errors);
        if (before is not null)
        {
            CheckUnchanged(spec, before, errors);
        }

        DefinitionNameRules.Check(value.Status.AcceptedNames, AcceptedNames, errors);
        CheckStoredVersions(value.Status.StoredVersions, spec.Versions ?? [], errors);
        ApiApproval.Check(value, before, errors);
        if (spec.PreserveUnknownFields)
        {
            CheckPreserved(spec, before?.Spec, errors);
        }
    }

    /// <summary>Only a definition from before v1 keeps the unknown fields of whole objects.</summary>
    private static void CheckPreserved(
        CustomResourceDefinitionSpec spec, CustomResourceDefinitionSpec? before, FieldFaults errors)
    {
        FieldPath field = Spec.Child("preserveUnknownFields");
        if ((spec.Versions ?? []).Exists(static version => version.Schema?.OpenAPIV3Schema is { } root
            && SchemaParts.All(root).Any(static part => part.Default is not null)))
        {
            errors.Strict.Invalid(field, true, "must be false in order to use defaults in the schema");
        }

        if (before?.PreserveUnknownFields != true)
        {
            errors.Invalid(
                field,
                true,
                "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema "
                    + "instead");
        }
    }

    internal static void CheckChoice(
        string value, FieldPath field, FieldFaults errors, params ReadOnlySpan<string> allowed)
    {
        if (value.Length == 0)
        {
            errors.Required(field);
        }
        else if (!allowed.Contains(value))
        {
            errors.NotSupported(field, value, allowed);
        }
    }

    private static void CheckVersionList(List<CustomResourceDefinitionVersion> all, FieldFaults errors)
    {
        List<string> names = all.ConvertAll(static version => version.Name);
        if (names.Distinct().Count() != all.Count)
        {
            errors.Invalid(Versions, names, "must contain unique version names");
        }

        if (all.Count(static version => version.Storage) != 1)
        {
            errors.Invalid(Versions, names, "must have exactly one version marked as storage version");
        }

        if (all is [{ Name.Length: > 0 } first, ..])
        {
            DefinitionNameRules.CheckLabel(first.Name, Spec.Child("version"), errors);
        }
    }

    /// <summary>Scope and kind may be corrected until the kind is served.</summary>
    private static void CheckUnchanged(
        CustomResourceDefinitionSpec spec, CustomResourceDefinition before, FieldFaults errors)
    {
        CustomResourceDefinitionSpec old = before.Spec;
        bool isEstablished = DefinitionConditions.IsTrue(before, DefinitionConditions.Established);
        ReadOnlySpan<(FieldPath Field, string Value, bool IsChanged)> parts =
        [
            (Spec.Child("scope"), spec.Scope, isEstablished && spec.Scope != old.Scope),
            (Spec.Child("names").Child("kind"), spec.Names.Kind, isEstablished && spec.Names.Kind != old.Names.Kind),
            (Spec.Child("group"), spec.Group, spec.Group != old.Group),
            (Spec.Child("names").Child("plural"), spec.Names.Plural, spec.Names.Plural != old.Names.Plural),
        ];
        foreach ((FieldPath field, string value, bool isChanged) in parts)
        {
            errors.InvalidIf(field, value, isChanged ? "field is immutable" : null);
        }
    }

    private static void CheckStoredVersions(
        List<string>? stored, List<CustomResourceDefinitionVersion> versions, FieldFaults errors)
    {
        var field = FieldPath.Of("status", "storedVersions");
        if (stored is not { Count: > 0 })
        {
            errors.Invalid(field, FieldValue.Null, "must have at least one stored version");
            return;
        }

        // As upstream, a stored version counts for one entry only.
        HashSet<string> left = [.. stored];
        foreach (string name in versions.Where(version => !left.Remove(version.Name) && version.Storage)
            .Select(version => version.Name))
        {
            errors.Invalid(field, stored, $"must have the storage version {name}");
        }

        HashSet<string> known = [.. versions.Select(static version => version.Name)];
        foreach ((int index, string name) in stored.Index().Where(entry => known.Add(entry.Item)))
        {
            errors.Invalid(
                field.At(index),
                name,
                $"missing from spec.versions; {name} was previously a storage version, and must remain in "
                    + $"spec.versions until a storage migration ensures no data remains persisted in {name} and "
                    + $"removes {name} from status.storedVersions");
        }
    }
}
