namespace Keelson.Machines.Plans;

/// <summary>An operation across machines, whose plan is in the store. At most one is busy at a time.</summary>
/// <param name="Prefix">Of its keys. The API serves none of them, so no role in Kubernetes can write a plan.</param>
/// <param name="Path">The first part of the paths that machines ask each other for, and its topic in a status.</param>
/// <param name="Command">Waits for its end.</param>
internal sealed record PlanKind(string Prefix, string Path, string Noun, string Command)
{
    public static PlanKind Upgrade { get; } =
        new("/registry/masterupgrade/", "upgrade", "an upgrade", "keelson upgrade");

    public static PlanKind Settings { get; } =
        new("/registry/mastersettings/", "settings", "a change of settings", "keelson config set");

    public static PlanKind Rotation { get; } =
        new("/registry/masterkeys/", "keys", "a rotation of the cluster's keys", "keelson rotate");

    public static IReadOnlyList<PlanKind> Rollouts { get; } = [Upgrade, Settings];

    public static IReadOnlyList<PlanKind> All { get; } = [Upgrade, Settings, Rotation];

    public string Key => $"{Prefix}plan";
}
