namespace Keelson.Machines.Plans;

/// <summary>The paths that machines ask each other for during a rollout, after <see cref="PlanKind.Path"/>.</summary>
internal static class RolloutPaths
{
    /// <summary>The plan's revision follows. The response is the machine's report.</summary>
    public const string Notice = "notice";

    /// <summary>A machine's name follows.</summary>
    public const string Order = "order";

    /// <summary>A hash and an offset follow.</summary>
    public const string File = "file";
}
