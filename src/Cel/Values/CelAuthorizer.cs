namespace Keelson.Cel.Values;

/// <summary>The variable authorizer, or a partly built authorization check.</summary>
/// <param name="type">The stage that the check has reached.</param>
/// <param name="query">The attributes set so far.</param>
/// <param name="responses">Gives null for a query whose response is not known yet.</param>
internal sealed class CelAuthorizer(
    CelType type, AuthorizationQuery query, Func<AuthorizationQuery, CelDecision?> responses)
    : CelValue
{
    public static readonly CelType AuthorizerType = CelType.Object("kubernetes.authorization.Authorizer");
    public static readonly CelType PathCheckType = CelType.Object("kubernetes.authorization.PathCheck");
    public static readonly CelType GroupCheckType = CelType.Object("kubernetes.authorization.GroupCheck");
    public static readonly CelType ResourceCheckType = CelType.Object("kubernetes.authorization.ResourceCheck");

    public AuthorizationQuery Query => query;

    public override CelType Type => type;

    /// <summary>For the variable authorizer.</summary>
    public static CelAuthorizer Of(Func<AuthorizationQuery, CelDecision?> responses) =>
        new(AuthorizerType, new AuthorizationQuery(), responses);

    /// <summary>For the variable authorizer.requestResource.</summary>
    public CelAuthorizer ForResource(AuthorizationQuery resource) => With(ResourceCheckType, resource);

    public CelAuthorizer With(CelType next, AuthorizationQuery more) => new(next, more, responses);

    /// <exception cref="EvaluationStoppedException">The response is not known yet.</exception>
    public CelDecision Check(string verb)
    {
        AuthorizationQuery whole = query with { Verb = verb };
        return responses(whole) ?? throw new EvaluationStoppedException(whole);
    }

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => other == this;
}
