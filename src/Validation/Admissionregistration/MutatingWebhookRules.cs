using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateMutatingWebhookConfiguration.</summary>
internal sealed class MutatingWebhookRules : RulesOf<MutatingWebhookConfiguration>
{
    protected override void Check(MutatingWebhookConfiguration value, FieldFaults faults) =>
        WebhookRules.Check(value.Webhooks?.ConvertAll(AsValidating) ?? [], faults);

    /// <summary>The fields that both kinds of webhooks have.</summary>
    private static ValidatingWebhook AsValidating(MutatingWebhook hook) => new()
    {
        Name = hook.Name,
        ClientConfig = hook.ClientConfig,
        Rules = hook.Rules,
        NamespaceSelector = hook.NamespaceSelector,
        ObjectSelector = hook.ObjectSelector,
        SideEffects = hook.SideEffects,
        TimeoutSeconds = hook.TimeoutSeconds,
        AdmissionReviewVersions = hook.AdmissionReviewVersions,
    };
}
