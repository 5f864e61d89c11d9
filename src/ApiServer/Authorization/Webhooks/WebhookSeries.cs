using System.Diagnostics.Metrics;
using Keelson.ApiServer.Authentication;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// The metrics of one authorization webhook (apiserver, plugin/pkg/authorizer/webhook/metrics and
/// pkg/authorization/cel/metrics.go).
/// </summary>
internal sealed class WebhookSeries
{
    private const string CallPrefix = "apiserver_authorization_webhook_";
    private const string ConditionPrefix = "apiserver_authorization_match_condition_";

    private static readonly double[] CallBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
    private static readonly double[] ConditionBounds = [0.001, 0.005, 0.01, 0.025, 0.1, 0.2, 0.25];

    private readonly Dictionary<string, Calls> _calls;
    private readonly Histogram<double> _conditionSeconds;
    private readonly Counter<long> _exclusions;
    private readonly Counter<long> _conditionErrors;

    public WebhookSeries(Meter meter, string name)
    {
        string[] results = [ReviewAttempt.Success, ReviewAttempt.Canceled, ReviewAttempt.Timeout, ReviewAttempt.Error];
        _calls = results.ToDictionary(static result => result, result => CreateCalls(meter, name, result));
        KeyValuePair<string, object?>[] labels = Labels.Of(new("name", name), new("type", AuthorizerStep.Webhook));
        _conditionSeconds = meter.CreateBucketed(
            $"{ConditionPrefix}evaluation_seconds", "Seconds spent on match conditions.", ConditionBounds, labels);
        _exclusions = meter.CreateCounter<long>(
            $"{ConditionPrefix}exclusions_total", null, "Requests for which a match condition was false.", labels);
        _conditionErrors = meter.CreateCounter<long>(
            $"{ConditionPrefix}evaluation_errors_total", null, "Requests for which a match condition failed.", labels);
    }

    /// <param name="failsOpen">The next authorizer decides if the webhook fails.</param>
    public Action<ReviewAttempt> CreateObserver(bool failsOpen) => attempt =>
    {
        Calls calls = _calls[attempt.Result];
        calls.Total.Add(1);
        calls.Seconds.Record(attempt.Elapsed.TotalSeconds);
        if (failsOpen && attempt.IsLast)
        {
            calls.FailedOpen?.Add(1);
        }
    };

    public void RecordConditions(TimeSpan elapsed, bool isExcluded, bool hasErrors)
    {
        _conditionSeconds.Record(elapsed.TotalSeconds);
        _exclusions.Add(isExcluded ? 1 : 0);
        _conditionErrors.Add(hasErrors ? 1 : 0);
    }

    private static Calls CreateCalls(Meter meter, string name, string result)
    {
        KeyValuePair<string, object?>[] labels = Labels.Of(new("name", name), new("result", result));
        return new Calls(
            meter.CreateCounter<long>($"{CallPrefix}evaluations_total", null, "Calls, retries included.", labels),
            meter.CreateBucketed($"{CallPrefix}duration_seconds", "Seconds that each call took.", CallBounds, labels),
            result is ReviewAttempt.Success or ReviewAttempt.Canceled ? null : meter.CreateCounter<long>(
                $"{CallPrefix}evaluations_fail_open_total", null, "Failed reviews left to later authorizers.", labels));
    }

    private sealed record Calls(Counter<long> Total, Histogram<double> Seconds, Counter<long>? FailedOpen);
}
