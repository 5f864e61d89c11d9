using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Values;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// Sends a request to the webhooks that match it (apiserver, pkg/admission/plugin/webhook: generic, mutating,
/// validating).
/// </summary>
internal sealed class WebhookAdmission(MatchServices services, WebhookCalls calls)
{
    public WebhookList<MutatingWebhookConfiguration> Mutating { get; } = new(services);

    public WebhookList<ValidatingWebhookConfiguration> Validating { get; } = new(services);

    /// <summary>Runs one round, in which the mutating webhooks are called one after another.</summary>
    public async ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes, MutationRounds rounds)
    {
        var pass = new AdmissionPass(attributes, services);
        foreach ((int index, Webhook hook) in Mutating.All.Index())
        {
            (VersionedRequest? shown, StatusError? error) =
                rounds.IsDue(hook) ? await SelectAsync(hook, pass) : default;
            if (shown is not null)
            {
                error = await MutateAsync(hook, index, shown, pass, rounds);
                rounds.Record(hook.IsReinvoked ? hook : null, hasChanged: false);
            }

            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Calls all webhooks concurrently. If several refuse, the first in their order is reported.</summary>
    public async ValueTask<StatusError?> ValidateAsync(AdmissionPass pass)
    {
        List<(Webhook Hook, VersionedRequest Shown)>? wanted = null;
        foreach (Webhook hook in Validating.All)
        {
            (VersionedRequest? shown, StatusError? error) = await SelectAsync(hook, pass);
            if (error is not null)
            {
                return error;
            }

            if (shown is not null)
            {
                (wanted ??= []).Add((hook, shown));
            }
        }

        return wanted is null
            ? null
            : (await Task.WhenAll(wanted.Select((entry, index) => ValidateAsync(entry.Hook, index, entry.Shown))))
                .FirstOrDefault(static denial => denial is not null);
    }

    private async Task<StatusError?> ValidateAsync(Webhook hook, int index, VersionedRequest shown)
    {
        WebhookVerdict verdict = await calls.InvokeAsync(hook, shown, round: 0);
        new WebhookAudit(shown.Attributes.Write.Audit, hook, round: 0, index).RecordVerdict(verdict);
        return verdict.Denial;
    }

    private async ValueTask<StatusError?> MutateAsync(
        Webhook hook, int index, VersionedRequest shown, AdmissionPass pass, MutationRounds rounds)
    {
        var audit = new WebhookAudit(shown.Attributes.Write.Audit, hook, rounds.Number, index);
        WebhookVerdict verdict = await calls.InvokeAsync(hook, shown, rounds.Number);
        audit.RecordVerdict(verdict);
        if (verdict.Patch is not { } patch)
        {
            audit.RecordMutation(hasChanged: false);
            return verdict.Denial;
        }

        ApiResult<ApiDocument> changed = WebhookPatch.Apply(patch, shown, hook);
        bool hasChanged = changed.IsOK && !changed.Value.DeepEquals(shown.Value);
        audit.RecordMutation(hasChanged);
        if (!changed.IsOK)
        {
            return changed.Error;
        }

        audit.RecordPatch(patch);
        rounds.Record(reinvoked: null, hasChanged);
        return hasChanged ? await pass.SetValueAsync(changed.Value, shown.Form) : null;
    }

    /// <summary>Both results are null if the webhook is not to be called.</summary>
    private async ValueTask<(VersionedRequest? Shown, StatusError? Error)> SelectAsync(
        Webhook hook, AdmissionPass pass)
    {
        (ServedKind? form, StatusError? error) = await pass.MatchAsync(hook.Filter);
        if (form is null)
        {
            return (null, error);
        }

        ApiResult<VersionedRequest> shown = await pass.ToVersionAsync(form);
        if (!shown.IsOK || hook.Conditions.Length == 0)
        {
            return (shown.Value, shown.Error);
        }

        (bool holds, CelError? failure) = await new ExpressionInput(shown.Value, services)
            .TestAsync(hook.Conditions, hook.Name, "webhook", hook.IsMutating ? "admit" : "validate");
        error = failure is null || hook.FailsOpen ? null : pass.Attributes.Forbid(failure.Message);
        return (holds ? shown.Value : null, error);
    }
}
