using System.Collections.Frozen;
using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authentication;

/// <summary>Counts how authentications end (apiserver, pkg/endpoints/filters/metrics.go).</summary>
internal sealed class AuthenticationAttempts(Meter meter)
{
    /// <summary>Other names would be personal data, and without a limit.</summary>
    private static readonly string[] NamedUsers =
        ["admin", "client", "kube_proxy", "kubelet", "system:serviceaccount:kube-system:default"];

    private readonly AttemptSeries _accepted = Create(meter, "success");
    private readonly AttemptSeries _missing = Create(meter, "failure");
    private readonly AttemptSeries _invalid = Create(meter, "error");
    private readonly Counter<long> _emailUsers = CreateForUser(meter, "email_id");
    private readonly Counter<long> _otherUsers = CreateForUser(meter, "other");

    private readonly FrozenDictionary<string, Counter<long>> _namedUsers =
        NamedUsers.ToFrozenDictionary(static name => name, name => CreateForUser(meter, name));

    public UserInfo Accept(UserInfo user, long started)
    {
        _accepted.Count(started);
        (user.Name.Contains('@') ? _emailUsers : _namedUsers.GetValueOrDefault(user.Name, _otherUsers)).Add(1);
        return user;
    }

    public StatusError Refuse(StatusError error, bool hasCredentials, long started)
    {
        (hasCredentials ? _invalid : _missing).Count(started);
        return error;
    }

    private static AttemptSeries Create(Meter meter, string result) => new(
        meter.CreateCounter<long>(
            "authentication_attempts",
            null,
            "Requests that got a user (success), had no credentials (failure), or had unusable ones (error).",
            [new("result", result)]),
        "authentication_duration_seconds");

    private static Counter<long> CreateForUser(Meter meter, string name) => meter.CreateCounter<long>(
        "authenticated_user_requests", null, "Authenticated requests by the kind of user.", [new("username", name)]);
}
