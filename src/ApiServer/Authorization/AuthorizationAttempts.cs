using System.Diagnostics.Metrics;

namespace Keelson.ApiServer.Authorization;

/// <summary>Counts how the authorizations of requests end (apiserver, pkg/endpoints/filters/metrics.go).</summary>
internal sealed class AuthorizationAttempts(Meter meter)
{
    private readonly Counter<long> _allowed = Create(meter, "allowed");
    private readonly Counter<long> _failed = Create(meter, "error");
    private readonly Counter<long> _denied = Create(meter, "denied");
    private readonly Counter<long> _undecided = Create(meter, "no-opinion");

    public void Count(AccessDecision decision) => (decision switch
    {
        { IsAllowed: true } => _allowed,
        { Error: not null } => _failed,
        { IsDenied: true } => _denied,
        _ => _undecided,
    }).Add(1);

    private static Counter<long> Create(Meter meter, string result) => meter.CreateCounter<long>(
        "authorization_attempts_total",
        null,
        "Authorizations of requests. What no rule allows counts as no-opinion.",
        [new("result", result)]);
}
