using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateMutatingWebhookConfiguration.</summary>
internal sealed class MutatingWebhookRules : RulesOf<MutatingWebhookConfiguration>
{
    /// <summary>The fields that both kinds of webhooks have.</summary>
    public static ValidatingWebhook AsValidating(MutatingWebhook hook) => new()
    {
        Name = hook.Name,
        ClientConfig = hook.ClientConfig,
        Rules = hook.Rules,
        FailurePolicy = hook.FailurePolicy,
        MatchPolicy = hook.MatchPolicy,
        NamespaceSelector = hook.NamespaceSelector,
        ObjectSelector = hook.ObjectSelector,
        SideEffects = hook.SideEffects,
        TimeoutSeconds = hook.TimeoutSeconds,
        AdmissionReviewVersions = hook.AdmissionReviewVersions,
        MatchConditions = hook.MatchConditions,
    };

    protected override void Check(MutatingWebhookConfiguration value, FieldFaults errors) =>
        WebhookRules.Check(HooksOf(value), [], errors);

    protected override void CheckChange(
        MutatingWebhookConfiguration value, MutatingWebhookConfiguration before, FieldFaults errors)
    {
        int start = errors.Count;
        WebhookRules.Check(HooksOf(value), HooksOf(before), errors);
        // The description knows only the side effects that a new webhook may have.
        MutatingWebhookConfiguration rest = value.Clone();
        rest.Webhooks?.ForEach(static hook => hook.SideEffects = "None");
        CheckRest(rest, start, errors);
    }

    private static List<ValidatingWebhook> HooksOf(MutatingWebhookConfiguration value) =>
        value.Webhooks?.ConvertAll(AsValidating) ?? [];
}
