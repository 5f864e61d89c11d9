using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>
/// Role and subjects of bindings (kubernetes, pkg/apis/rbac/validation: ValidateRoleBinding,
/// ValidateRoleBindingSubject).
/// </summary>
internal static class RoleReferenceRules
{
    private const string Group = "rbac.authorization.k8s.io";

    private static readonly FieldPath Field = FieldPath.Of("roleRef");

    /// <param name="kinds">The allowed kinds of roles.</param>
    public static void Check(RoleRef role, ReadOnlySpan<string> kinds, FieldFaults errors)
    {
        if (role.ApiGroup != Group)
        {
            errors.NotSupported(Field.Child("apiGroup"), role.ApiGroup, Group);
        }

        if (!kinds.Contains(role.Kind))
        {
            errors.NotSupported(Field.Child("kind"), role.Kind, kinds);
        }

        if (role.Name.Length > 0)
        {
            errors.InvalidIf(Field.Child("name"), role.Name, Names.FaultsOfPathSegment(role.Name));
        }
    }

    /// <summary>The role is immutable: the permission to bind one role must not be usable for another.</summary>
    public static void CheckSame(RoleRef role, RoleRef before, FieldFaults errors)
    {
        if (!role.DeepEquals(before))
        {
            errors.Invalid(Field, FieldValue.Of(role, RoleRef.WriteJson), "cannot change roleRef");
        }
    }

    public static void CheckSubjects(List<Subject>? subjects, bool isNamespaced, FieldFaults errors)
    {
        for (int index = 0; index < (subjects?.Count ?? 0); index++)
        {
            CheckSubject(subjects![index], isNamespaced, FieldPath.Of("subjects").At(index), errors);
        }
    }

    private static void CheckSubject(Subject subject, bool isNamespaced, FieldPath field, FieldFaults errors)
    {
        if (subject.Name.Length == 0)
        {
            errors.Required(field.Child("name"));
        }

        switch (subject.Kind)
        {
            case "ServiceAccount":
                CheckAccount(subject, isNamespaced, field, errors);
                break;
            case "User" or "Group":
                if (subject.ApiGroup != Group)
                {
                    errors.NotSupported(field.Child("apiGroup"), subject.ApiGroup, Group);
                }

                break;
            default:
                errors.NotSupported(field.Child("kind"), subject.Kind, "ServiceAccount", "User", "Group");
                break;
        }
    }

    private static void CheckAccount(Subject subject, bool isNamespaced, FieldPath field, FieldFaults errors)
    {
        if (subject.Name.Length > 0)
        {
            errors.InvalidIf(field.Child("name"), subject.Name, Names.FaultsOfSubdomain(subject.Name));
        }

        if (subject.ApiGroup.Length > 0)
        {
            errors.NotSupported(field.Child("apiGroup"), subject.ApiGroup, "");
        }

        if (!isNamespaced && subject.Namespace.Length == 0)
        {
            errors.Required(field.Child("namespace"));
        }
    }
}
