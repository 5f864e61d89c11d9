using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>Which requests a webhook receives; a wildcard must be the only entry.</summary>
internal static class WebhookScopeRules
{
    public static void Check(RuleWithOperations rule, FieldPath field, FieldFaults faults)
    {
        CheckList(rule.Operations, "operations", field.Child("operations"), faults);
        foreach ((int index, string operation) in (rule.Operations ?? []).Index())
        {
            MatchRules.CheckChoice(
                operation, field.Child("operations").At(index), faults, "*", "CONNECT", "CREATE", "DELETE", "UPDATE");
        }

        CheckList(rule.ApiGroups, "API groups", field.Child("apiGroups"), faults);
        CheckList(rule.ApiVersions, "API versions", field.Child("apiVersions"), faults);
        foreach ((int index, _) in (rule.ApiVersions ?? []).Index().Where(static one => one.Item.Length == 0))
        {
            faults.Required(field.Child("apiVersions").At(index));
        }

        CheckResources(rule.Resources ?? [], field.Child("resources"), faults);
    }

    private static void CheckList(List<string>? values, string words, FieldPath field, FieldFaults faults)
    {
        if (values is not { Count: > 0 })
        {
            faults.Required(field);
        }
        else if (values.Count > 1 && values.Contains("*"))
        {
            faults.Invalid(field, values, $"if '*' is present, must not specify other {words}");
        }
    }

    private static void CheckResources(List<string> resources, FieldPath field, FieldFaults faults)
    {
        if (resources.Count == 0)
        {
            faults.Required(field);
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < resources.Count; index++)
        {
            string resource = resources[index];
            if (index > 0)
            {
                seen.Add(resources[index - 1]);
            }

            if (resource.Length == 0)
            {
                faults.Required(field.At(index));
            }
            else if (resource.Split('/', 2) is [var whole, var part])
            {
                foreach (string wider in new[] { $"{whole}/*", $"*/{part}" }.Where(seen.Contains))
                {
                    faults.Invalid(field.At(index), resource, $"if '{wider}' is present, must not specify {resource}");
                }
            }
        }

        if (resources.Count > 1 && resources.Contains("*/*"))
        {
            faults.Invalid(field, resources, "if '*/*' is present, must not specify other resources");
        }

        if (resources.Contains("*")
            && resources.Exists(resource => resource != "*" && !resource.Contains('/', StringComparison.Ordinal)))
        {
            faults.Invalid(
                field, resources, "if '*' is present, must not specify other resources without subresources");
        }
    }
}
