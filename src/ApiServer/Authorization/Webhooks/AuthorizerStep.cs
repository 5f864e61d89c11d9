using Keelson.ApiServer.Access.Options;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>One of the authorizers that are asked in order.</summary>
/// <param name="Type">One of the constants.</param>
/// <param name="Hook">Set only for the type Webhook.</param>
internal sealed record AuthorizerStep(string Type, WebhookAuthorizer? Hook = null)
{
    public const string Node = "Node";
    public const string Rbac = "RBAC";
    public const string Webhook = "Webhook";
    public const string AlwaysAllow = AccessOptions.AlwaysAllow;
    public const string AlwaysDeny = "AlwaysDeny";

    public const string DefaultWebhookName = "default";

    public static readonly string[] Types = [AlwaysAllow, AlwaysDeny, Node, Rbac, Webhook];

    /// <summary>For metrics. The default is what kube-apiserver calls an authorizer that flags configure.</summary>
    public string Name { get; init; } = Type == Webhook ? DefaultWebhookName : Type.ToLowerInvariant();

    public DecisionSeries? Decisions { get; init; }

    public AccessDecision Count(AccessDecision decision) => Decisions?.Count(decision) ?? decision;
}
