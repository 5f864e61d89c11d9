namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// A counter, or a histogram if it has bounds. Those that begin with apiserver_ are upstream's (apiserver,
/// pkg/admission: metrics, plugin/policy/validating/metrics).
/// </summary>
internal sealed record AdmissionMetric(string Name, string Help, string[] Labels, double[]? Bounds = null)
{
    public static readonly AdmissionMetric WebhookSeconds = new(
        "apiserver_admission_webhook_admission_duration_seconds",
        "Latency of admission webhook calls in seconds.",
        ["name", "type", "operation", "rejected"],
        [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25]);

    public static readonly AdmissionMetric WebhookRequests = new(
        "apiserver_admission_webhook_request_total",
        "Number of admission webhook calls.",
        ["name", "type", "operation", "code", "rejected"]);

    public static readonly AdmissionMetric WebhookRejections = new(
        "apiserver_admission_webhook_rejection_count",
        "Requests that an admission webhook denied, or that were refused because its call failed.",
        ["name", "type", "operation", "error_type", "rejection_code"]);

    public static readonly AdmissionMetric FailedOpen = new(
        "apiserver_admission_webhook_fail_open_count",
        "Requests admitted although an admission webhook call failed.",
        ["name", "type"]);

    public static readonly AdmissionMetric Exempted = new(
        "keelson_admission_webhook_exemptions_total",
        "Writes admitted despite failurePolicy Fail, because the cluster needs them to bring the webhook back.",
        ["name", "type"]);

    public static readonly AdmissionMetric NotCalled = new(
        "keelson_admission_webhook_short_circuits_total",
        "Calls that failed at once, because the admission webhook has stopped responding.",
        ["name", "type"]);

    public static readonly AdmissionMetric ConditionErrors = new(
        "apiserver_admission_match_condition_evaluation_errors_total",
        "Match conditions that could not be evaluated.",
        ["name", "kind", "type", "operation"]);

    public static readonly AdmissionMetric ConditionExclusions = new(
        "apiserver_admission_match_condition_exclusions_total",
        "Requests excluded from a webhook or policy by match conditions.",
        ["name", "kind", "type", "operation"]);

    public static readonly AdmissionMetric PolicyChecks = new(
        "apiserver_validating_admission_policy_check_total",
        "Validations of admission policies that failed or had an error.",
        ["policy", "policy_binding", "error_type", "enforcement_action"]);

    public static readonly AdmissionMetric PolicySeconds = new(
        "apiserver_validating_admission_policy_check_duration_seconds",
        "Latency in seconds of evaluations in which a validation failed or had an error.",
        ["policy", "policy_binding", "error_type", "enforcement_action"],
        [0.0000005, 0.001, 0.01, 0.1, 1]);

    public static readonly AdmissionMetric Mutations = new(
        "apiserver_mutating_admission_policy_check_total",
        "Mutations of admission policies that were evaluated.",
        ["policy", "policy_binding", "error_type"]);

    public static readonly AdmissionMetric MutationSeconds = new(
        "apiserver_mutating_admission_policy_check_duration_seconds",
        "Latency of those mutations in seconds.",
        ["policy", "policy_binding", "error_type"],
        [0.0000005, 0.001, 0.01, 0.1, 1]);
}
