using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>Which requests a webhook receives; a wildcard must be the only entry.</summary>
internal static class WebhookScopeRules
{
    public static void Check(RuleWithOperations rule, FieldPath field, FieldFaults errors)
    {
        CheckList(rule.Operations, "operations", field.Child("operations"), errors);
        foreach ((int index, string operation) in (rule.Operations ?? []).Index())
        {
            MatchRules.CheckChoice(
                operation, field.Child("operations").At(index), errors, "*", "CONNECT", "CREATE", "DELETE", "UPDATE");
        }

        CheckList(rule.ApiGroups, "API groups", field.Child("apiGroups"), errors);
        CheckList(rule.ApiVersions, "API versions", field.Child("apiVersions"), errors);
        foreach ((int index, _) in (rule.ApiVersions ?? []).Index().Where(static entry => entry.Item.Length == 0))
        {
            errors.Required(field.Child("apiVersions").At(index));
        }

        CheckResources(rule.Resources ?? [], field.Child("resources"), errors);
    }

    private static void CheckList(List<string>? values, string words, FieldPath field, FieldFaults errors)
    {
        if (values is not { Count: > 0 })
        {
            errors.Required(field);
        }
        else if (values.Count > 1 && values.Contains("*"))
        {
            errors.Invalid(field, values, $"if '*' is present, must not specify other {words}");
        }
    }

    private static void CheckResources(List<string> resources, FieldPath field, FieldFaults errors)
    {
        if (resources.Count == 0)
        {
            errors.Required(field);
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
                errors.Required(field.At(index));
            }
            else if (resource.Split('/', 2) is [var whole, var part])
            {
                foreach (string wider in new[] { $"{whole}/*", $"*/{part}" }.Where(seen.Contains))
                {
                    errors.Invalid(field.At(index), resource, $"if '{wider}' is present, must not specify {resource}");
                }
            }
        }

        if (resources.Count > 1 && resources.Contains("*/*"))
        {
            errors.Invalid(field, resources, "if '*/*' is present, must not specify other resources");
        }

        // Upstream looks only at the last resource without a subresource, so it accepts ["pods", "*"].
        if (resources.Contains("*") && resources.FindLast(
            static resource => resource.Length > 0 && !resource.Contains('/', StringComparison.Ordinal)) != "*")
        {
            errors.Invalid(
                field, resources, "if '*' is present, must not specify other resources without subresources");
        }
    }
}
