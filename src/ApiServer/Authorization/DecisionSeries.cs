using System.Diagnostics.Metrics;
using Keelson.ApiServer.Authorization.Webhooks;

namespace Keelson.ApiServer.Authorization;

/// <summary>Counts what one authorizer allows and denies (apiserver, pkg/authorization/metrics).</summary>
internal sealed class DecisionSeries(Meter meter, AuthorizerStep step)
{
    private readonly Counter<long> _allowed = Create(meter, step, "allowed");
    private readonly Counter<long> _denied = Create(meter, step, "denied");

    public AccessDecision Count(AccessDecision decision)
    {
        (decision.IsAllowed ? _allowed : decision.IsDenied ? _denied : null)?.Add(1);
        return decision;
    }

    private static Counter<long> Create(Meter meter, AuthorizerStep step, string decision) => meter.CreateCounter<long>(
        "apiserver_authorization_decisions_total",
        null,
        "Decisions of each authorizer. What it leaves to the next one does not count.",
        [new("decision", decision), new("name", step.Name), new("type", step.Type)]);
}
