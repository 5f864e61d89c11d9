using Keelson.Objects.FlowcontrolV1;

namespace Keelson.Validation.Cluster;

/// <summary>kubernetes, pkg/apis/flowcontrol/validation: ValidateFlowSchemaSpec.</summary>
internal sealed class FlowSchemaRules : RulesOf<FlowSchema>
{
    private const int PrecedenceMax = 10000;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    private static readonly string[] Verbs =
        ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

    /// <summary>Priority levels have the same rule.</summary>
    public static void CheckConditions(IEnumerable<string>? types, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach ((int index, string type) in (types ?? []).Index())
        {
            FieldPath field = FieldPath.Of("status", "conditions").At(index).Child("type");
            if (!seen.Add(type))
            {
                errors.Strict.Duplicate(field, type);
            }

            errors.Strict.Require(field, type);
        }
    }

    protected override void CheckStatusChange(FlowSchema value, FlowSchema before, FieldFaults errors) =>
        CheckConditions(value.Status.Conditions?.Select(static condition => condition.Type), errors);

    protected override void Check(FlowSchema value, FieldFaults errors)
    {
        int precedence = value.Spec.MatchingPrecedence;
        errors.InvalidIf(
            Spec.Child("matchingPrecedence"),
            precedence,
            precedence <= 0 ? "must be a positive value"
                : precedence > PrecedenceMax ? $"must not be greater than {PrecedenceMax}"
                : precedence == 1 && value.Metadata.Name != "exempt"
                    ? "only the schema named 'exempt' may have matchingPrecedence 1"
                : null);
        string level = value.Spec.PriorityLevelConfiguration.Name;
        FieldPath name = Spec.Child("priorityLevelConfiguration").Child("name");
        if (level.Length == 0)
        {
            errors.Required(name, "must reference a priority level");
        }
        else
        {
            errors.InvalidIf(name, level, Names.FaultsOfSubdomain(level));
        }

        for (int index = 0; index < (value.Spec.Rules?.Count ?? 0); index++)
        {
            CheckRule(value.Spec.Rules![index], Spec.Child("rules").At(index), errors);
        }

        if (DefaultFlows.IsMandatory(value.Metadata.Name)
            && !value.Spec.DeepEquals(
                DefaultFlows.Schemas.First(schema => schema.Metadata.Name == value.Metadata.Name).Spec))
        {
            errors.Invalid(
                Spec,
                FieldValue.Of(value.Spec, FlowSchemaSpec.WriteJson),
                $"spec of '{value.Metadata.Name}' must equal the fixed value");
        }
    }

    private static void CheckRule(PolicyRulesWithSubjects rule, FieldPath field, FieldFaults errors)
    {
        if (rule.Subjects is not { Count: > 0 })
        {
            errors.Required(field.Child("subjects"), "subjects must contain at least one value");
        }

        for (int index = 0; index < (rule.Subjects?.Count ?? 0); index++)
        {
            CheckSubject(rule.Subjects![index], field.Child("subjects").At(index), errors);
        }

        if (rule is { ResourceRules: not { Count: > 0 }, NonResourceRules: not { Count: > 0 } })
        {
            errors.Required(field, "at least one of resourceRules and nonResourceRules has to be non-empty");
        }

        for (int index = 0; index < (rule.ResourceRules?.Count ?? 0); index++)
        {
            CheckResources(rule.ResourceRules![index], field.Child("resourceRules").At(index), errors);
        }

        for (int index = 0; index < (rule.NonResourceRules?.Count ?? 0); index++)
        {
            NonResourcePolicyRule paths = rule.NonResourceRules![index];
            FieldPath fieldPath = field.Child("nonResourceRules").At(index);
            CheckVerbs(paths.Verbs ?? [], fieldPath.Child("verbs"), errors);
            CheckPaths(paths.NonResourceURLs ?? [], fieldPath.Child("nonResourceURLs"), errors);
        }
    }

    private static void CheckResources(ResourcePolicyRule rule, FieldPath field, FieldFaults errors)
    {
        List<string> namespaceNames = rule.Namespaces ?? [];
        CheckVerbs(rule.Verbs ?? [], field.Child("verbs"), errors);
        _ = CheckAll(
            rule.ApiGroups ?? [],
            "api groups",
            "resource rules must supply at least one api group",
            field.Child("apiGroups"),
            errors);
        _ = CheckAll(
            rule.Resources ?? [],
            "resources",
            "resource rules must supply at least one resource",
            field.Child("resources"),
            errors);
        FieldPath namespaces = field.Child("namespaces");
        if ((rule.ClusterScope && namespaceNames.Count == 0) || CheckAll(
            namespaceNames,
            "namespaces",
            "resource rules that are not cluster scoped must supply at least one namespace",
            namespaces,
            errors))
        {
            return;
        }

        for (int index = 0; index < namespaceNames.Count; index++)
        {
            foreach (string error in Names.FaultsOfDnsLabel(namespaceNames[index]))
            {
                errors.Invalid(
                    namespaces.At(index),
                    namespaceNames[index],
                    $"each member of this list must be '*' or a DNS-1123 label; {error}");
            }
        }
    }

    private static void CheckVerbs(List<string> verbs, FieldPath field, FieldFaults errors)
    {
        if (!CheckAll(verbs, "verbs", "verbs must contain at least one value", field, errors)
            && verbs.Exists(static verb => !Verbs.Contains(verb)))
        {
            errors.NotSupported(field, verbs, Verbs);
        }
    }

    private static void CheckPaths(List<string> paths, FieldPath field, FieldFaults errors)
    {
        const string Needed = "nonResourceURLs must contain at least one value";
        if (CheckAll(paths, "non-resource URLs", Needed, field, errors))
        {
            return;
        }

        for (int index = 0; index < paths.Count; index++)
        {
            string path = paths[index];
            int wildcard = path.IndexOf('*', StringComparison.Ordinal);
            errors.InvalidIf(
                field.At(index),
                path,
                path.Length == 0 ? "must not be empty"
                    : !path.StartsWith('/') ? "must start with slash"
                    : path.Contains(' ', StringComparison.Ordinal) ? "must not contain white-space"
                    : path.Contains("//", StringComparison.Ordinal) ? "must not contain double slash"
                    : wildcard >= 0 && (wildcard < path.Length - 1 || path[wildcard - 1] != '/')
                        ? "wildcard can only do suffix matching"
                    : null);
        }
    }

    /// <summary>Checks a list that must not be empty, and in which a wildcard must be the only entry.</summary>
    /// <returns>True if there is nothing else to check.</returns>
    private static bool CheckAll(
        List<string> items, string name, string detail, FieldPath field, FieldFaults errors)
    {
        if (items.Count == 0)
        {
            errors.Required(field, detail);
            return true;
        }

        if (!items.Contains("*"))
        {
            return false;
        }

        if (items.Count > 1)
        {
            errors.Invalid(field, items, $"if '*' is present, must not specify other {name}");
        }

        return true;
    }

    private static void CheckSubject(Subject subject, FieldPath field, FieldFaults errors)
    {
        if (subject.Kind is not ("ServiceAccount" or "User" or "Group"))
        {
            errors.NotSupported(field.Child("kind"), subject.Kind, "Group", "ServiceAccount", "User");
            errors.Skip(field);
            return;
        }

        if (subject is { Kind: "ServiceAccount", ServiceAccount: { } account })
        {
            CheckAccount(account, field.Child("serviceAccount"), errors.Strict);
        }

        ReadOnlySpan<(string Kind, string Name, bool IsSet)> parts =
        [
            ("ServiceAccount", "serviceAccount", subject.ServiceAccount is not null),
            ("User", "user", subject.User is not null),
            ("Group", "group", subject.Group is not null),
        ];
        foreach ((string kind, string name, bool isSet) in parts)
        {
            if (subject.Kind == kind && !isSet)
            {
                errors.Required(field.Child(name), $"{name} is required when subject kind is '{kind}'");
            }
            else if (subject.Kind != kind && isSet)
            {
                errors.Forbidden(field.Child(name), $"{name} is forbidden when subject kind is not '{kind}'");
                errors.Skip(field.Child(name));
            }
        }
    }

    private static void CheckAccount(ServiceAccountSubject account, FieldPath field, FieldFaults errors)
    {
        if (errors.Require(field.Child("name"), account.Name) && account.Name != "*")
        {
            errors.InvalidIf(field.Child("name"), account.Name, Names.FaultsOfSubdomain(account.Name));
        }

        if (errors.Require(field.Child("namespace"), account.Namespace, "must specify namespace for service account"))
        {
            errors.InvalidIf(field.Child("namespace"), account.Namespace, Names.FaultsOfDnsLabel(account.Namespace));
        }
    }
}
