namespace Keelson.Cel.Values;

/// <summary>The variable authorizer, or a partly built authorization check.</summary>
/// <param name="type">The stage that the check has reached.</param>
/// <param name="question">The attributes set so far.</param>
/// <param name="answers">Gives null for a question whose answer is not known yet.</param>
internal sealed class CelAuthorizer(CelType type, AccessQuestion question, Func<AccessQuestion, CelDecision?> answers)
    : CelValue
{
    public static readonly CelType AuthorizerType = CelType.Object("kubernetes.authorization.Authorizer");
    public static readonly CelType PathCheckType = CelType.Object("kubernetes.authorization.PathCheck");
    public static readonly CelType GroupCheckType = CelType.Object("kubernetes.authorization.GroupCheck");
    public static readonly CelType ResourceCheckType = CelType.Object("kubernetes.authorization.ResourceCheck");

    public AccessQuestion Question => question;

    public override CelType Type => type;

    /// <summary>For the variable authorizer.</summary>
    public static CelAuthorizer Of(Func<AccessQuestion, CelDecision?> answers) =>
        new(AuthorizerType, new AccessQuestion(), answers);

    /// <summary>For the variable authorizer.requestResource.</summary>
    public CelAuthorizer ForResource(AccessQuestion resource) => With(ResourceCheckType, resource);

    public CelAuthorizer With(CelType next, AccessQuestion more) => new(next, more, answers);

    /// <exception cref="EvaluationStoppedException">The answer is not known yet.</exception>
    public CelDecision Check(string verb)
    {
        AccessQuestion whole = question with { Verb = verb };
        return answers(whole) ?? throw new EvaluationStoppedException(whole);
    }

    public override bool IsEqualTo(CelValue other, Meter meter) => other == this;
}
