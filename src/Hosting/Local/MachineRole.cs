namespace Keelson.Hosting.Local;

internal enum MachineRole
{
    Node,
    Master,

    /// <summary>A voting member of the masters' store, and nothing else.</summary>
    Arbiter,
}

/// <summary>The roles in messages.</summary>
internal static class MachineRoleNames
{
    public static string Noun(this MachineRole role) => role.ToString().ToLowerInvariant();

    public static string WithArticle(this MachineRole role) =>
        $"{(role == MachineRole.Arbiter ? "an" : "a")} {role.Noun()}";
}
