namespace Keelson.Cel.Values;

/// <summary>The response to an <see cref="AuthorizationQuery"/>.</summary>
internal sealed class CelDecision(bool isAllowed, string reason = "", string? error = null) : CelValue
{
    public static readonly CelType DecisionType = CelType.Object("kubernetes.authorization.Decision");

    public bool IsAllowed => isAllowed;

    public string Reason => reason;

    public string? Error => error;

    public override CelType Type => DecisionType;

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => other == this;
}
