using Keelson.Objects.AutoscalingV2;

namespace Keelson.Controllers.Autoscalers;

/// <summary>A condition of an autoscaler, in upstream's words.</summary>
internal sealed record ScaleCondition(string Type, bool IsTrue, string Reason, string Message)
{
    public const string Able = "AbleToScale";
    public const string Active = "ScalingActive";
    public const string Limited = "ScalingLimited";

    public static ScaleCondition GotScale { get; } =
        new(Able, true, "SucceededGetScale", "the HPA controller was able to get the target's current scale");

    public static ScaleCondition Ready { get; } =
        new(Able, true, "ReadyForNewScale", "recommended size matches current size");

    public static ScaleCondition UpStabilized { get; } = new(Able, true, "ScaleUpStabilized",
        "recent recommendations were lower than current one, applying the lowest recent recommendation");

    public static ScaleCondition DownStabilized { get; } = new(Able, true, "ScaleDownStabilized",
        "recent recommendations were higher than current one, applying the highest recent recommendation");

    public static ScaleCondition Disabled { get; } = new(Active, false, "ScalingDisabled",
        "scaling is disabled since the replica count of the target is zero");

    public static ScaleCondition UpLimit { get; } = new(Limited, true, "ScaleUpLimit",
        "the desired replica count is increasing faster than the maximum scale rate");

    public static ScaleCondition DownLimit { get; } = new(Limited, true, "ScaleDownLimit",
        "the desired replica count is decreasing faster than the maximum scale rate");

    public static ScaleCondition TooMany { get; } = new(Limited, true, "TooManyReplicas",
        "the desired replica count is more than the maximum replica count");

    public static ScaleCondition TooFew { get; } = new(Limited, true, "TooFewReplicas",
        "the desired replica count is less than the minimum replica count");

    public static ScaleCondition WithinRange { get; } =
        new(Limited, false, "DesiredWithinRange", "the desired count is within the acceptable range");

    public void SetIn(HorizontalPodAutoscalerStatus status, DateTimeOffset now)
    {
        if (status.Conditions?.Find(condition => condition.Type == Type) is not { } condition)
        {
            (status.Conditions ??= []).Add(condition = new HorizontalPodAutoscalerCondition { Type = Type });
        }

        string text = IsTrue ? "True" : "False";
        if (condition.Status != text)
        {
            condition.LastTransitionTime = now;
        }

        (condition.Status, condition.Reason, condition.Message) = (text, Reason, Message);
    }
}
