using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>kubernetes, pkg/apis/storage/validation: ValidateStorageClass, ValidateStorageClassUpdate.</summary>
internal sealed class StorageClassRules : RulesOf<StorageClass>
{
    protected override void Check(StorageClass value, FieldFaults errors)
    {
        if (value.Provisioner.Length == 0)
        {
            errors.Required(FieldPath.Of("provisioner"));
        }
        else
        {
            string name = value.Provisioner.ToLowerInvariant();
            errors.InvalidIf(FieldPath.Of("provisioner"), name, Names.FaultsOfQualifiedName(name));
        }

        ParameterRules.Check(value.Parameters, true, errors);
        errors.AllowOnly(
            FieldPath.Of("reclaimPolicy"), value.ReclaimPolicy is "" ? null : value.ReclaimPolicy, "Delete", "Retain");
        CheckTopologies(value.AllowedTopologies ?? [], errors);
    }

    protected override void CheckChange(StorageClass value, StorageClass before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!ParameterRules.AreSame(value.Parameters, before.Parameters))
        {
            errors.Forbidden(FieldPath.Of("parameters"), "updates to parameters are forbidden.");
        }

        if (value.Provisioner != before.Provisioner)
        {
            errors.Forbidden(FieldPath.Of("provisioner"), "updates to provisioner are forbidden.");
        }

        if (value.ReclaimPolicy != before.ReclaimPolicy)
        {
            errors.Forbidden(FieldPath.Of("reclaimPolicy"), "updates to reclaimPolicy are forbidden.");
        }

        if (value.VolumeBindingMode != before.VolumeBindingMode)
        {
            errors.Immutable(FieldPath.Of("volumeBindingMode"), value.VolumeBindingMode);
        }
    }

    private static void CheckTopologies(List<TopologySelectorTerm> terms, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < terms.Count; index++)
        {
            FieldPath field = FieldPath.Of("allowedTopologies").At(index).Child("matchLabelExpressions");
            CheckTerm(terms[index].MatchLabelExpressions ?? [], field, errors);
            // Upstream reports a term without expressions as a duplicate.
            if (!seen.Add(Describe(terms[index])) || terms[index].MatchLabelExpressions is not { Count: > 0 })
            {
                errors.Duplicate(field, "");
            }
        }
    }

    /// <summary>Equal for terms with the same meaning.</summary>
    private static string Describe(TopologySelectorTerm term) => string.Join(
        '\n',
        (term.MatchLabelExpressions ?? [])
            .GroupBy(static requirement => requirement.Key, static (key, all) =>
                GoStrings.QuoteAll([key, .. (all.Last().Values ?? []).Distinct().Order(StringComparer.Ordinal)]))
            .Order(StringComparer.Ordinal));

    private static void CheckTerm(List<TopologySelectorLabelRequirement> terms, FieldPath field, FieldFaults errors)
    {
        HashSet<string> keys = new(StringComparer.Ordinal);
        for (int index = 0; index < terms.Count; index++)
        {
            TopologySelectorLabelRequirement term = terms[index];
            if (term.Values is not { Count: > 0 })
            {
                errors.Required(field.At(index).Child("values"));
            }

            CheckUnique(term.Values ?? [], field.At(index).Child("values"), errors);
            errors.InvalidIf(field.At(index).Child("key"), term.Key, Names.FaultsOfQualifiedName(term.Key));
            if (!keys.Add(term.Key))
            {
                errors.Duplicate(field.At(index).Child("key"), term.Key);
            }
        }
    }

    private static void CheckUnique(List<string> values, FieldPath field, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < values.Count; index++)
        {
            if (!seen.Add(values[index]))
            {
                errors.Duplicate(field.At(index), values[index]);
            }
        }
    }
}
