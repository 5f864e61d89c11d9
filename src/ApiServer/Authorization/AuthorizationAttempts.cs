using System.Diagnostics.Metrics;
using Keelson.ApiServer.Authentication;

namespace Keelson.ApiServer.Authorization;

/// <summary>Counts how the authorizations of requests end (apiserver, pkg/endpoints/filters/metrics.go).</summary>
internal sealed class AuthorizationAttempts(Meter meter)
{
    private readonly AttemptSeries _allowed = Create(meter, "allowed");
    private readonly AttemptSeries _failed = Create(meter, "error");
    private readonly AttemptSeries _denied = Create(meter, "denied");
    private readonly AttemptSeries _undecided = Create(meter, "no-opinion");

    public void Count(AccessDecision decision, long started) => (decision switch
    {
        { IsAllowed: true } => _allowed,
        { Error: not null } => _failed,
        { IsDenied: true } => _denied,
        _ => _undecided,
    }).Count(started);

    private static AttemptSeries Create(Meter meter, string result) => new(
        meter.CreateCounter<long>(
            "authorization_attempts_total",
            null,
            "Authorizations of requests. What no rule allows counts as no-opinion.",
            [new("result", result)]),
        "authorization_duration_seconds");
}
