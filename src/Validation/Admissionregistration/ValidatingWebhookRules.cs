using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// kubernetes, pkg/apis/admissionregistration/validation: ValidateValidatingWebhookConfiguration.
/// </summary>
internal sealed class ValidatingWebhookRules : RulesOf<ValidatingWebhookConfiguration>
{
    protected override void Check(ValidatingWebhookConfiguration value, FieldFaults errors) =>
        WebhookRules.Check(value.Webhooks ?? [], [], errors);

    protected override void CheckChange(
        ValidatingWebhookConfiguration value, ValidatingWebhookConfiguration before, FieldFaults errors)
    {
        int start = errors.Count;
        WebhookRules.Check(value.Webhooks ?? [], before.Webhooks ?? [], errors);
        // The description knows only the side effects that a new webhook may have.
        ValidatingWebhookConfiguration rest = value.Clone();
        rest.Webhooks?.ForEach(static hook => hook.SideEffects = "None");
        CheckRest(rest, start, errors);
    }
}
