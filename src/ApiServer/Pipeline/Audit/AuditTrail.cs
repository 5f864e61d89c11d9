using System.Diagnostics.Metrics;
using Keelson.ApiServer.Audit;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>
/// Records requests as the policy says (apiserver, pkg/endpoints/filters/audit.go and authn_audit.go).
/// </summary>
internal sealed class AuditTrail : IDisposable
{
    /// <summary>A full disk would otherwise be reported for every request.</summary>
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _writeLock = new();
    private readonly AuditPolicy _policy;
    private readonly Action<byte[]>? _log;
    private readonly HttpMessageInvoker? _http;
    private readonly AuditWebhook? _webhook;
    private readonly Counter<long> _events;
    private readonly Dictionary<string, Counter<long>> _errors;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private long _reportedAt;

    /// <exception cref="FormatException">The policy is invalid.</exception>
    public AuditTrail(AuditOptions options, Meter meter, TimeProvider time, ILogger logger)
    {
        (_log, _time, _logger) = (options.Log, time, logger);
        _policy = AuditPolicy.Parse(File.ReadAllBytes(options.PolicyFile));
        if (_policy.UnknownField is { } unknown)
        {
            logger.AuditFieldUnknown(unknown);
        }

        _events = meter.CreateCounter<long>("apiserver_audit_event_total", null, "Number of generated audit events.");
        _errors = ((string[])["log", "webhook"]).ToDictionary(
            static name => name,
            name => meter.CreateCounter<long>(
                "apiserver_audit_error_total", null, "Number of dropped audit events.", [new("plugin", name)]));
        if (options.Collector is var (url, handler))
        {
            _http = new HttpMessageInvoker(WebhookHandler.WithRetries(handler, time));
            _webhook = new AuditWebhook(_http, url, time)
            {
                WaitMax = options.BatchWaitMax,
                Lost = (count, reason) => ReportLoss("webhook", count, reason),
                Sent = () => logger.Recovered(nameof(ApiLogMessages.AuditEventsLost), "webhook"),
            };
        }
    }

    public Task RunAsync(CancellationToken stop) => _webhook?.RunAsync(stop) ?? Task.CompletedTask;

    /// <summary>Null if the request is not recorded.</summary>
    /// <param name="info">What the request asks for.</param>
    /// <param name="user">Whose credentials the request has; null if they were refused.</param>
    public AuditedRequest? Begin(HttpContext http, RequestInfo info, UserInfo? user)
    {
        if (_policy.Find(user, info) is not { } rule)
        {
            return null;
        }

        DateTimeOffset received = _time.GetUtcNow() - (RequestLatency.Current?.Elapsed ?? default);
        var request = new AuditedRequest(http, info, rule) { User = user, Received = received };
        foreach ((string key, string value) in http.Features.Get<CredentialNotes>()?.Annotations ?? [])
        {
            request.Notes.Annotate(key, value);
        }

        http.Features.Set(request);
        http.Features.Set(request.Notes);
        if (user is not null)
        {
            Record(request, AuditStage.RequestReceived);
        }

        return request;
    }

    /// <summary>A stream is about to begin; its end may be hours away.</summary>
    public void Start(HttpContext http)
    {
        if (http.Features.Get<AuditedRequest>() is { } request)
        {
            request.Code = http.Request.Headers.Upgrade.Count > 0
                ? StatusCodes.Status101SwitchingProtocols
                : StatusCodes.Status200OK;
            Record(request, AuditStage.ResponseStarted);
        }
    }

    /// <param name="http">A request, recorded or not.</param>
    /// <param name="hasFailed">By a bug in the server.</param>
    public void End(HttpContext http, bool hasFailed)
    {
        if (http.Features.Get<AuditedRequest>() is { } request)
        {
            request.Code = http.Response.StatusCode;
            if (request.Info.Verb != "watch")
            {
                RequestLatency.Current?.AnnotateIfSlow(request.Notes);
            }

            Record(
                request,
                request.User is null ? AuditStage.ResponseStarted
                : hasFailed ? AuditStage.Panic
                : AuditStage.ResponseComplete);
        }
    }

    public void Dispose() => _http?.Dispose();

    private void Record(AuditedRequest request, AuditStage stage)
    {
        if (_policy.Omits(request.Rule, stage))
        {
            return;
        }

        byte[] line = AuditEvent.Of(
            request, stage, _time.GetUtcNow(), request.Rule.OmitManagedFields ?? _policy.OmitManagedFields);
        _events.Add(1);
        _webhook?.Add(line);
        try
        {
            lock (_writeLock)
            {
                _log?.Invoke(line);
            }

            _logger.Recovered(nameof(ApiLogMessages.AuditEventsLost), "log");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            ReportLoss("log", 1, exception.Message);
        }
    }

    private void ReportLoss(string output, int count, string reason)
    {
        _errors[output].Add(count);
        long last = Volatile.Read(ref _reportedAt);
        if ((last == 0 || _time.GetElapsedTime(last) > ReportInterval)
            && Interlocked.CompareExchange(ref _reportedAt, _time.GetTimestamp(), last) == last)
        {
            _logger.AuditEventsLost(output, reason);
        }
    }
}
