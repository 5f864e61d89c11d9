using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authorization;

/// <summary>The result of an authorization.</summary>
/// <param name="IsAllowed">False if no rule allows the request.</param>
/// <param name="Failure">An error while rules were evaluated, or a webhook's reason; usually empty.</param>
internal readonly record struct AccessDecision(bool IsAllowed, string Failure)
{
    /// <summary>
    /// A node was refused because none of its pods needs the object. This server may not have seen such a pod yet.
    /// </summary>
    public bool DependsOnPods { get; init; }

    /// <summary>An authorizer has refused, and later ones are not asked.</summary>
    public bool IsDenied { get; init; }

    /// <summary>Why an authorizer could not decide; usually null.</summary>
    public string? Error { get; init; }

    /// <summary>The binding that allows the request; null if none does, or none is needed.</summary>
    public Grant? Source { get; init; }

    /// <summary>
    /// The reason as text. Built only on demand: for every request it would cost more than the decision.
    /// </summary>
    public string Explain(UserInfo user) => Source is null ? Failure : Source.Explain(user);

    /// <summary>Adds the reasons and errors of earlier authorizers, unless this decision allows or denies.</summary>
    public AccessDecision After(AccessDecision earlier) => IsAllowed ? this : this with
    {
        Failure = IsDenied || earlier.Failure.Length == 0 ? Failure
            : Failure.Length == 0 ? earlier.Failure
            : $"{earlier.Failure}\n{Failure}",
        Error = IsDenied || earlier.Error is null ? Error
            : Error is null ? earlier.Error
            : RbacPolicy.Join([earlier.Error, Error]),
        DependsOnPods = DependsOnPods || earlier.DependsOnPods,
    };
}
