using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// Admission webhooks (kubernetes, pkg/apis/admissionregistration/validation: validateValidatingWebhook).
/// </summary>
internal static class WebhookRules
{
    private const int TimeoutSecondsMax = 30;
    private const string KnownVersions = "v1, v1beta1";

    public static void Check(List<ValidatingWebhook> hooks, List<ValidatingWebhook> before, FieldFaults errors)
    {
        HashSet<string> stored =
            [.. before.SelectMany(static webhook => webhook.MatchConditions ?? [])
                .Select(static condition => condition.Expression.Trim())];
        var compiler = new AdmissionCompiler(hasParams: false, stored.Contains) { Version = errors.Version };
        HashSet<string> names = new(StringComparer.Ordinal);
        for (int index = 0; index < hooks.Count; index++)
        {
            ValidatingWebhook hook = hooks[index];
            FieldPath field = FieldPath.Of("webhooks").At(index);
            if (hook.Name.Length > 0)
            {
                errors.InvalidIf(field.Child("name"), hook.Name, ValidateName(hook.Name));
            }
            else
            {
                errors.Required(field.Child("name"));
            }

            for (int rule = 0; rule < (hook.Rules?.Count ?? 0); rule++)
            {
                WebhookScopeRules.Check(hook.Rules![rule], field.Child("rules").At(rule), errors);
            }

            CheckOne(hook, field, errors);
            MatchRules.Check(hook.MatchConditions ?? [], compiler, field.Child("matchConditions"), errors);
            CheckVersions(hook.AdmissionReviewVersions ?? [], field.Child("admissionReviewVersions"), errors);
            if (hook.Name.Length > 0 && !names.Add(hook.Name))
            {
                errors.Duplicate(field.Child("name"), hook.Name);
            }
        }
    }

    private static IReadOnlyList<string> ValidateName(string name) =>
        Names.FaultsOfSubdomain(name) is { Count: > 0 } errors ? errors
        : name.Split('.').Length < 3 ? ["should be a domain with at least three segments separated by dots"]
        : [];

    private static void CheckOne(ValidatingWebhook hook, FieldPath field, FieldFaults errors)
    {
        if (hook.SideEffects is null)
        {
            errors.Required(field.Child("sideEffects"), "must specify one of None, NoneOnDryRun");
        }
        else if (hook.SideEffects is not ("None" or "NoneOnDryRun"))
        {
            errors.NotSupported(field.Child("sideEffects"), hook.SideEffects, "None", "NoneOnDryRun");
        }

        if (hook.TimeoutSeconds is < 1 or > TimeoutSecondsMax)
        {
            errors.Invalid(
                field.Child("timeoutSeconds"),
                hook.TimeoutSeconds,
                $"the timeout value must be between 1 and {TimeoutSecondsMax} seconds");
        }

        LabelRules.CheckSelector(hook.NamespaceSelector, field.Child("namespaceSelector"), errors);
        LabelRules.CheckSelector(hook.ObjectSelector, field.Child("objectSelector"), errors);
        WebhookClientRules.Check(hook.ClientConfig, field.Child("clientConfig"), errors);
    }

    private static void CheckVersions(List<string> versions, FieldPath field, FieldFaults errors)
    {
        if (versions.Count == 0)
        {
            errors.Required(field, $"must specify one of {KnownVersions}");
            return;
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < versions.Count; index++)
        {
            errors.InvalidIf(
                field.At(index),
                versions[index],
                seen.Add(versions[index]) ? Names.FaultsOfDns1035Label(versions[index]) : ["duplicate version"]);
        }

        if (!versions.Exists(version => version is "v1" or "v1beta1"))
        {
            errors.Invalid(field, versions, $"must include at least one of {KnownVersions}");
        }
    }
}
