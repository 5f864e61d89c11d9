using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.MetaV1;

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
        var compiler = new AdmissionCompiler(hasParams: false, stored.Contains) { Features = errors.Features };
        var allowed = Allowances.Of(before);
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

            CheckOne(hook, allowed, field, errors);
            MatchRules.Check(hook.MatchConditions ?? [], compiler, field.Child("matchConditions"), errors);
            CheckVersions(hook.AdmissionReviewVersions ?? [], allowed, field.Child("admissionReviewVersions"), errors);
            if (hook.Name.Length > 0 && !names.Add(hook.Name) && !allowed.RepeatedNames)
            {
                errors.Duplicate(field.Child("name"), hook.Name);
            }
        }
    }

    private static IReadOnlyList<string> ValidateName(string name) =>
        Names.FaultsOfSubdomain(name) is { Count: > 0 } errors ? errors
        : name.Split('.').Length < 3 ? ["should be a domain with at least three segments separated by dots"]
        : [];

    private static void CheckOne(ValidatingWebhook hook, Allowances allowed, FieldPath field, FieldFaults errors)
    {
        string[] effects = allowed.SideEffects ? ["None", "NoneOnDryRun", "Some", "Unknown"] : ["None", "NoneOnDryRun"];
        if (hook.SideEffects is null)
        {
            errors.Required(field.Child("sideEffects"), $"must specify one of {string.Join(", ", effects)}");
        }

        MatchRules.CheckChoice(hook.SideEffects, field.Child("sideEffects"), errors, effects);
        if (hook.TimeoutSeconds is < 1 or > TimeoutSecondsMax)
        {
            errors.Invalid(
                field.Child("timeoutSeconds"),
                hook.TimeoutSeconds,
                $"the timeout value must be between 1 and {TimeoutSecondsMax} seconds");
        }

        LabelRules.CheckSelector(allowed.PartToCheck(hook.NamespaceSelector), field.Child("namespaceSelector"), errors);
        LabelRules.CheckSelector(allowed.PartToCheck(hook.ObjectSelector), field.Child("objectSelector"), errors);
        WebhookClientRules.Check(hook.ClientConfig, field.Child("clientConfig"), errors);
    }

    private static void CheckVersions(List<string> versions, Allowances allowed, FieldPath field, FieldFaults errors)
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

        if (!allowed.UnknownVersions && !versions.Exists(IsKnown))
        {
            errors.Invalid(field, versions, $"must include at least one of {KnownVersions}");
        }
    }

    private static bool IsKnown(string version) => version is "v1" or "v1beta1";

    /// <summary>What one stored webhook has from older versions of the API, all may have after an update.</summary>
    private sealed record Allowances(bool SideEffects, bool RepeatedNames, bool UnknownVersions, bool LabelValues)
    {
        public static Allowances Of(List<ValidatingWebhook> before) => new(
            before.Exists(static hook => hook.SideEffects is not ("None" or "NoneOnDryRun")),
            before.DistinctBy(static hook => hook.Name).Count() < before.Count,
            before.Exists(static hook => hook.AdmissionReviewVersions is [_, ..] all && !all.Exists(IsKnown)),
            before.Exists(static hook => IsInvalid(hook.NamespaceSelector) || IsInvalid(hook.ObjectSelector)));

        public LabelSelector? PartToCheck(LabelSelector? selector)
        {
            if (!LabelValues || selector is null)
            {
                return selector;
            }

            LabelSelector part = selector.Clone();
            foreach (LabelSelectorRequirement expression in part.MatchExpressions ?? [])
            {
                expression.Values = expression.Values?.ConvertAll(static _ => "");
            }

            return part;
        }

        private static bool IsInvalid(LabelSelector? selector) =>
            selector is not null && LabelRules.Read(selector) is null;
    }
}
