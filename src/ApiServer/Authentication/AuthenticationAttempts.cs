using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authentication;

/// <summary>Counts how authentications end (apiserver, pkg/endpoints/filters/metrics.go).</summary>
internal sealed class AuthenticationAttempts(Meter meter)
{
    private readonly Counter<long> _accepted = Create(meter, "success");
    private readonly Counter<long> _missing = Create(meter, "failure");
    private readonly Counter<long> _invalid = Create(meter, "error");

    public UserInfo Accept(UserInfo user)
    {
        _accepted.Add(1);
        return user;
    }

    public StatusError Refuse(StatusError error, bool hasCredentials)
    {
        (hasCredentials ? _invalid : _missing).Add(1);
        return error;
    }

    private static Counter<long> Create(Meter meter, string result) => meter.CreateCounter<long>(
        "authentication_attempts",
        null,
        "Requests that got a user (success), had no credentials (failure), or had unusable ones (error).",
        [new("result", result)]);
}
