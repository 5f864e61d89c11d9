using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>One webhook, as long as its configuration stays the same.</summary>
/// <param name="configuration">The object that has it.</param>
/// <param name="spec">The fields that both kinds of webhooks have.</param>
internal sealed class Webhook(KubernetesObject configuration, ValidatingWebhook spec)
{
    private const int DefaultSeconds = 10;

    private readonly Lazy<AdmissionExpression[]> _conditions = new(() =>
    [
        .. (spec.MatchConditions ?? []).Select(static condition =>
            AdmissionCompiler.ForStored(hasParams: false).Compile(condition.Expression, ExpressionUse.Condition)),
    ]);

    public KubernetesObject Configuration => configuration;

    public string Name => spec.Name;

    public bool IsMutating => configuration is MutatingWebhookConfiguration;

    /// <summary>The value of the metric label.</summary>
    public string Type => IsMutating ? "admit" : "validating";

    public bool IsReinvoked { get; private init; }

    public bool FailsOpen => spec.FailurePolicy == "Ignore";

    /// <summary>False only for configurations that were written as v1beta1, by another server.</summary>
    public bool SupportsDryRun => spec.SideEffects is "None" or "NoneOnDryRun";

    public TimeSpan Timeout => TimeSpan.FromSeconds(spec.TimeoutSeconds ?? DefaultSeconds);

    public bool UsesBeta { get; } =
        spec.AdmissionReviewVersions?.Find(static version => version is "v1" or "v1beta1") == "v1beta1";

    public RequestFilter Filter { get; } = RequestFilter.Of(spec);

    public WebhookAddress Address { get; } = WebhookAddress.Of(spec.ClientConfig);

    /// <summary>Compiled by the first request that needs them, so that the watch cache does not wait.</summary>
    public AdmissionExpression[] Conditions => _conditions.Value;

    public CircuitBreaker Breaker { get; } = new();

    public static IEnumerable<Webhook> In(KubernetesObject configuration) => configuration switch
    {
        MutatingWebhookConfiguration { Webhooks: { } hooks } => hooks.Select(hook =>
            new Webhook(configuration, MutatingWebhookRules.AsValidating(hook))
            {
                IsReinvoked = hook.ReinvocationPolicy == "IfNeeded",
            }),
        ValidatingWebhookConfiguration { Webhooks: { } hooks } =>
            hooks.Select(hook => new Webhook(configuration, hook)),
        _ => [],
    };
}
