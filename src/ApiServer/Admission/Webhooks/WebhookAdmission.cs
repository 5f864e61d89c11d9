using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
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

    /// <summary>
    /// One after another. If one of them changes the object, there is a second round: the server's own plugins, then
    /// the webhooks that ask for it and have not seen the object as it is.
    /// </summary>
    public async ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes, AdmissionChain own)
    {
        var rounds = new Rounds(Mutating.All);
        StatusError? refusal = await MutateAsync(attributes, rounds);
        if (refusal is not null || !rounds.HasChanged)
        {
            return refusal;
        }

        if (attributes.Attempt is { } attempt)
        {
            KubernetesObject left = attempt.Value.Clone();
            refusal = await own.MutateAsync(attempt);
            attributes.Value = attempt.Value;
            rounds.Record(hook: null, hasChanged: !left.DeepEquals(attempt.Value));
        }

        rounds.Number = 1;
        return refusal ?? await MutateAsync(attributes, rounds);
    }

    /// <summary>Calls all webhooks concurrently. If several refuse, the first in their order is reported.</summary>
    public async ValueTask<StatusError?> ValidateAsync(Inspection inspection)
    {
        List<(Webhook Hook, VersionedRequest Shown)>? wanted = null;
        foreach (Webhook hook in Validating.All)
        {
            (VersionedRequest? shown, StatusError? error) = await SelectAsync(hook, inspection);
            if (error is not null)
            {
                return error;
            }

            if (shown is not null)
            {
                (wanted ??= []).Add((hook, shown));
            }
        }

        return wanted is null ? null
            : (await Task.WhenAll(wanted.ConvertAll(entry => calls.InvokeAsync(entry.Hook, entry.Shown, round: 0))))
                .Select(static verdict => verdict.Denial).FirstOrDefault(static denial => denial is not null);
    }

    private static async ValueTask<StatusError?> ApplyAsync(
        byte[] patch, Webhook hook, VersionedRequest shown, Inspection inspection, Rounds rounds)
    {
        ApiResult<ApiDocument> changed = WebhookPatch.Apply(patch, shown, hook);
        bool hasChanged = changed.IsOK && !changed.Value.DeepEquals(shown.Value);
        rounds.Record(hook, hasChanged);
        return hasChanged ? await inspection.SetValueAsync(changed.Value!, shown.Form) : changed.Error;
    }

    private async ValueTask<StatusError?> MutateAsync(AdmissionAttributes attributes, Rounds rounds)
    {
        var inspection = new Inspection(attributes, services);
        foreach (Webhook hook in rounds.Hooks)
        {
            (VersionedRequest? shown, StatusError? error) =
                rounds.IsDue(hook) ? await SelectAsync(hook, inspection) : default;
            if (shown is not null)
            {
                WebhookVerdict verdict = await calls.InvokeAsync(hook, shown, rounds.Number);
                error = verdict.Patch is { } patch
                    ? await ApplyAsync(patch, hook, shown, inspection, rounds)
                    : verdict.Denial;
                rounds.Record(hook, hasChanged: false);
            }

            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Both results are null if the webhook is not to be called.</summary>
    private async ValueTask<(VersionedRequest? Shown, StatusError? Error)> SelectAsync(
        Webhook hook, Inspection inspection)
    {
        (ServedKind? form, StatusError? error) = await inspection.MatchAsync(hook.Filter);
        if (form is null)
        {
            return (null, error);
        }

        ApiResult<VersionedRequest> shown = await inspection.ToVersionAsync(form);
        if (!shown.IsOK || hook.Conditions.Length == 0)
        {
            return (shown.Value, shown.Error);
        }

        (bool holds, string? failure) = await new ExpressionInput(shown.Value, services)
            .TestAsync(hook.Conditions, hook.Name, "webhook", hook.IsMutating ? "admit" : "validate");
        error = failure is null || hook.FailsOpen ? null : inspection.Attributes.Forbid(failure);
        return (holds ? shown.Value : null, error);
    }

    /// <summary>Tracks which webhooks need reinvocation (apiserver, pkg/admission/plugin/webhook/mutating).</summary>
    private sealed class Rounds(Webhook[] hooks)
    {
        /// <summary>Of those that may be called again: whether the object has changed since their last call.</summary>
        private Dictionary<Webhook, bool>? _needsReinvocation;

        public Webhook[] Hooks => hooks;

        public int Number { get; set; }

        public bool HasChanged { get; private set; }

        public bool IsDue(Webhook hook) => Number == 0 || _needsReinvocation?.GetValueOrDefault(hook) == true;

        /// <param name="hook">Null for the server's own plugins.</param>
        /// <param name="hasChanged">It has changed the object.</param>
        public void Record(Webhook? hook, bool hasChanged)
        {
            HasChanged |= hasChanged;
            if (hasChanged)
            {
                _needsReinvocation = _needsReinvocation?.ToDictionary(static pair => pair.Key, static _ => true);
            }

            if (hook is { IsReinvoked: true })
            {
                (_needsReinvocation ??= [])[hook] = false;
            }
        }
    }
}
