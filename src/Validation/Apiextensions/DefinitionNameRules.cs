using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Validation.Apiextensions;

/// <summary>The group of a definition, and the names of its kind.</summary>
internal static class DefinitionNameRules
{
    public static void CheckGroup(string group, FieldPath field, FieldFaults errors)
    {
        if (group.Length == 0)
        {
            errors.Required(field);
            return;
        }

        errors.InvalidIf(
            field,
            group,
            Join(Names.FaultsOfSubdomain(group))
                ?? (group.Contains('.', StringComparison.Ordinal) ? null : "should be a domain with at least one dot"));
    }

    /// <summary>Checks the names in the spec, which are all required.</summary>
    public static void CheckSpecNames(CustomResourceDefinitionNames names, FieldPath field, FieldFaults errors)
    {
        foreach ((string name, _) in MainNames(names).Where(static part => part.Value.Length == 0))
        {
            errors.Required(field.Child(name));
        }

        Check(names, field, errors);
    }

    public static void Check(CustomResourceDefinitionNames names, FieldPath field, FieldFaults errors)
    {
        foreach ((string name, string value) in MainNames(names).Where(static part => part.Value.Length > 0))
        {
            if (name is "plural" or "singular")
            {
                CheckLabel(value, field.Child(name), errors);
            }
            else
            {
                CheckKind(value, field.Child(name), errors);
            }
        }

        CheckLabels(names.ShortNames, field.Child("shortNames"), errors);
        if (names.Kind.Length > 0 && names.Kind == names.ListKind)
        {
            errors.Invalid(field.Child("listKind"), names.ListKind, "kind and listKind may not be the same");
        }

        CheckLabels(names.Categories, field.Child("categories"), errors);
    }

    public static void CheckLabel(string name, FieldPath field, FieldFaults errors) =>
        errors.InvalidIf(field, name, Join(Names.FaultsOfDns1035Label(name)));

    public static void CheckKind(string kind, FieldPath field, FieldFaults errors)
    {
        if (Join(Names.FaultsOfDns1035Label(kind.ToLowerInvariant())) is { } error)
        {
            errors.Invalid(field, kind, $"may have mixed case, but should otherwise match: {error}");
        }
    }

    private static (string Name, string Value)[] MainNames(CustomResourceDefinitionNames names) =>
        [("plural", names.Plural), ("singular", names.Singular), ("kind", names.Kind), ("listKind", names.ListKind)];

    private static void CheckLabels(List<string>? names, FieldPath field, FieldFaults errors)
    {
        foreach ((int index, string name) in (names ?? []).Index())
        {
            CheckLabel(name, field.At(index), errors);
        }
    }

    private static string? Join(IReadOnlyList<string> errors) => errors.Count == 0 ? null : string.Join(',', errors);
}
