using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>Calls one webhook for one request, and applies the failure policy.</summary>
internal sealed class WebhookCalls(
    MatchServices services, WebhookCaller caller, RandomNames names, WebhookEvents events)
{
    /// <summary>
    /// A call that ends unanswered after this time counts as timed out, even if the client gave up first.
    /// </summary>
    private static readonly TimeSpan SlowThreshold = TimeSpan.FromSeconds(5);

    /// <summary>How long an exempt write waits for a webhook that has stopped answering.</summary>
    private static readonly TimeSpan ExemptTimeout = TimeSpan.FromSeconds(1);

    private readonly RepairExemption _exemption = new(new ObjectReader(services.Storage));

    /// <summary>The credentials for mutating webhooks; null for none.</summary>
    public IReadOnlyDictionary<string, WebhookUser>? MutatingUsers { get; init; }

    public IReadOnlyDictionary<string, WebhookUser>? ValidatingUsers { get; init; }

    /// <summary>
    /// A failed call has a denial only if the failure policy says so. If a write is retried and the webhook would get
    /// the same request, its earlier response is reused.
    /// </summary>
    /// <param name="hook">A webhook that matches the request.</param>
    /// <param name="shown">In the webhook's version.</param>
    /// <param name="round">1 for a reinvocation.</param>
    public Task<WebhookVerdict> InvokeAsync(Webhook hook, VersionedRequest shown, int round)
    {
        AdmissionAttributes attributes = shown.Attributes;
        if (attributes.Write.IsDryRun && !hook.SupportsDryRun)
        {
            StatusError denial = StatusErrors.BadRequest($"admission webhook \"{hook.Name}\" does not support dry run");
            return Task.FromResult(new WebhookVerdict { Denial = denial });
        }

        string version = hook.UsesBeta ? WebhookVerdict.Beta : WebhookVerdict.Stable;
        if (attributes.Notes.Calls.GetValueOrDefault((hook, round)) is StartedReview earlier
            && earlier.Review.AsSpan().SequenceEqual(shown.WriteReview(version, earlier.Uid)))
        {
            return earlier.Verdict;
        }

        string uid = names.NewUid();
        byte[] review = shown.WriteReview(version, uid);
        var call = new StartedReview(uid, review, DecideAsync(hook, attributes, uid, review));
        attributes.Notes.Calls[(hook, round)] = call;
        return call.Verdict;
    }

    private async Task<WebhookVerdict> DecideAsync(
        Webhook hook, AdmissionAttributes attributes, string uid, byte[] review)
    {
        using WaitTime.OpenWait forMetrics = WebhookTime.Measure(attributes.Write.HttpFeatures, services.Time);
        using WaitTime.OpenWait forAudit =
            RequestLatency.Measure(hook.IsMutating ? "mutating-webhook" : "validating-webhook");
        long start = services.Time.GetTimestamp();
        WebhookVerdict verdict = await CallAsync(hook, attributes, uid, review);
        if (attributes.Write.Cancellation.IsCancellationRequested)
        {
            return new WebhookVerdict { Denial = StatusErrors.TimedOut };
        }

        foreach (string warning in verdict.Warnings)
        {
            attributes.Write.Warnings?.Add(warning);
        }

        foreach ((string key, string value) in verdict.Annotations ?? [])
        {
            attributes.Write.Audit?.Annotate($"{hook.Name}/{key}", value);
        }

        if (verdict.Failure is { } failure)
        {
            verdict = verdict with { Denial = await FailAsync(hook, attributes, failure) };
        }

        Count(hook, attributes.Operation, verdict, services.Time.GetElapsedTime(start));
        return verdict;
    }

    private async Task<WebhookVerdict> CallAsync(
        Webhook hook, AdmissionAttributes attributes, string uid, byte[] review)
    {
        bool failsFast = hook.Breaker.IsOpen && await _exemption.CoversAsync(attributes, hook.Address.Service);
        if (!hook.Breaker.TryBegin(services.Time))
        {
            services.Series.Count(AdmissionMetric.NotCalled, hook.Name, hook.Type);
            return WebhookVerdict.Failed(
                $"failed to call webhook: its last {CircuitBreaker.TimeoutsMax} calls timed out, and "
                + "another is in progress");
        }

        (long start, CancellationToken cancellation) = (services.Time.GetTimestamp(), attributes.Write.Cancellation);
        WebhookReply reply = await caller.PostAsync(
            hook.Address.WithUser(hook.IsMutating ? MutatingUsers : ValidatingUsers),
            review,
            failsFast ? ExemptTimeout : hook.Timeout,
            WebhookCaller.ResponseBytesMax,
            cancellation);
        bool isTimeout = reply.IsTimeout
            || (reply is { Body: null, Code: 0 } && services.Time.GetElapsedTime(start) >= SlowThreshold);
        if (hook.Breaker.End(!isTimeout && cancellation.IsCancellationRequested ? null : isTimeout))
        {
            events.ReportCircuit(hook, isOpen: isTimeout);
        }

        return WebhookVerdict.Of(reply, hook, uid);
    }

    /// <summary>Null if the request goes on.</summary>
    private async ValueTask<StatusError?> FailAsync(Webhook hook, AdmissionAttributes attributes, string failure)
    {
        events.ReportFailure(hook, failure);
        if (hook.FailsOpen)
        {
            services.Series.Count(AdmissionMetric.FailedOpen, hook.Name, hook.Type);
            return null;
        }

        if (await _exemption.CoversAsync(attributes, hook.Address.Service))
        {
            services.Series.Count(AdmissionMetric.Exempted, hook.Name, hook.Type);
            events.ReportExemption(hook, attributes);
            return null;
        }

        return InternalErrors.Of($"failed calling webhook \"{hook.Name}\": {failure}");
    }

    private void Count(Webhook hook, string operation, WebhookVerdict verdict, TimeSpan elapsed)
    {
        string code = verdict.Code.ToString(CultureInfo.InvariantCulture);
        string rejected = verdict.Denial is null ? "false" : "true";
        services.Series.Record(AdmissionMetric.WebhookSeconds, elapsed, hook.Name, hook.Type, operation, rejected);
        services.Series.Count(AdmissionMetric.WebhookRequests, hook.Name, hook.Type, operation, code, rejected);
        if (verdict.Denial is not null)
        {
            string error = verdict.Failure is null ? "no_error" : "calling_webhook_error";
            services.Series.Count(AdmissionMetric.WebhookRejections, hook.Name, hook.Type, operation, error, code);
        }
    }

    private sealed record StartedReview(string Uid, byte[] Review, Task<WebhookVerdict> Verdict);
}
