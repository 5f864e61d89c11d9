namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>A control of a Pod Security Standard that a pod does not meet.</summary>
internal sealed record Violation(string Control, string Detail)
{
    /// <summary>Empty if the pod meets the level. In upstream's order.</summary>
    public static Violation[] Of(CheckedPod pod, SecurityLevel level) => level.Strictness switch
    {
        SecurityLevel.Privileged => [],
        SecurityLevel.Restricted =>
        [
            .. BaselineControls.Check(pod, level)
                .Concat(RestrictedControls.Check(pod, level.Minor)).OfType<Violation>(),
        ],
        _ => [.. BaselineControls.Check(pod, level).OfType<Violation>()],
    };

    public override string ToString() => $"{Control} ({Detail})";
}
