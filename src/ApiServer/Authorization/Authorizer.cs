using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.ApiServer.Authorization.Nodes;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Authorization.Webhooks;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authorization;

/// <summary>
/// Decides what users may do: nodes may use what their pods need, and anyone what an RBAC rule allows; or a configured
/// chain of authorizers decides. Members of system:masters may do everything.
/// </summary>
internal sealed class Authorizer(RbacCache rbac, NodeAuthorizer nodes, AuthorizerChain? chain, Meter meter)
{
    /// <summary>Empty if there is a chain, which has its own series.</summary>
    private readonly AuthorizerStep[] _defaultSteps =
        chain is null ? [Counted(new(AuthorizerStep.Node), meter), Counted(new(AuthorizerStep.Rbac), meter)] : [];

    public NodeAuthorizer Nodes => nodes;

    public IReadOnlyList<AuthorizerStep> Steps => chain?.Steps ?? _defaultSteps;

    /// <summary>For the requests themselves; reviews and the questions of admission do not count.</summary>
    public AuthorizationAttempts Attempts { get; } = new(meter);

    /// <summary>Counts the attempt if it is allowed without waiting. False is not yet a refusal.</summary>
    public bool TryAllow(AccessRequest request)
    {
        long started = Stopwatch.GetTimestamp();
        if (DecideSync(request) is not { IsAllowed: true } decision)
        {
            return false;
        }

        Attempts.Count(decision, started);
        return true;
    }

    public ValueTask<AccessDecision> DecideAsync(AccessRequest request, CancellationToken cancellation) =>
        DecideSync(request) is { } decision ? new(decision) : RunChainAsync(request, cancellation);

    /// <summary>Null if there is a chain, whose webhooks may have to be waited for.</summary>
    public AccessDecision? DecideSync(AccessRequest request)
    {
        if (request.User.IsMember(UserInfo.Masters))
        {
            return new AccessDecision(true, "");
        }

        if (_defaultSteps is not [var node, var roles])
        {
            return null;
        }

        AccessDecision ofNode = node.Count(DecideForNode(request));
        return ofNode.IsAllowed ? ofNode : roles.Count(rbac.Current.Decide(request)).After(ofNode);
    }

    private static AuthorizerStep Counted(AuthorizerStep step, Meter meter) =>
        step with { Decisions = new(meter, step) };

    /// <summary>The first that allows or denies decides (apiserver, pkg/authorization/union).</summary>
    private async ValueTask<AccessDecision> RunChainAsync(AccessRequest request, CancellationToken cancellation)
    {
        var decision = new AccessDecision(false, "");
        foreach (AuthorizerStep step in Steps)
        {
            AccessDecision next = step.Type switch
            {
                AuthorizerStep.Node => DecideForNode(request),
                AuthorizerStep.Rbac => rbac.Current.Decide(request),
                AuthorizerStep.AlwaysAllow => new AccessDecision(true, ""),
                AuthorizerStep.AlwaysDeny => new AccessDecision(false, "Everything is forbidden."),
                _ => await step.Hook!.DecideAsync(request, cancellation),
            };
            decision = step.Count(next).After(decision);
            if (decision.IsAllowed || decision.IsDenied)
            {
                break;
            }
        }

        return decision;
    }

    private AccessDecision DecideForNode(AccessRequest request) =>
        NodeUser.TryRead(request.User, out string node) && nodes.Decide(node, request) is var verdict
            ? new(verdict.IsAllowed, verdict.IsAllowed ? "" : verdict.Reason) { DependsOnPods = verdict.DependsOnPods }
            : new AccessDecision(false, "");
}
