using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// kubernetes, pkg/apis/admissionregistration/validation: ValidateValidatingWebhookConfiguration.
/// </summary>
internal sealed class ValidatingWebhookRules : RulesOf<ValidatingWebhookConfiguration>
{
    protected override void Check(ValidatingWebhookConfiguration value, FieldFaults faults) =>
        WebhookRules.Check(value.Webhooks ?? [], [], faults);

    protected override void CheckChange(
        ValidatingWebhookConfiguration value, ValidatingWebhookConfiguration before, FieldFaults faults)
    {
        int start = faults.Count;
        WebhookRules.Check(value.Webhooks ?? [], before.Webhooks ?? [], faults);
        CheckRest(value, start, faults);
    }
}
