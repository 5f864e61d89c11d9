namespace Keelson.Base.Identity;

/// <summary>The oldest release that may run in one cluster with this one. Stored data may be of any release.</summary>
internal static class OldestRelease
{
    /// <summary>Follows the name of what is refused.</summary>
    public const string Refusal =
        "runs a release older than 0.6.0, which cannot work with this one: either upgrade the cluster to 0.6.0 first, "
        + "or stop all machines and start them on the new release";

    private static readonly Version Number = new(0, 6);

    /// <param name="gitVersion">
    /// Of an API server or a node, such as v1.36.0+keelson.0.5.0. The first releases gave no number after the name.
    /// </param>
    public static bool RefusesVersion(string gitVersion) =>
        gitVersion.Split("+keelson") is [_, var release] && (release.Length == 0 || IsOlder(release.AsSpan(1)));

    /// <param name="userAgent">Such as "keelson/0.5.0 (linux-x64)". Other programs are never refused.</param>
    public static bool RefusesAgent(ReadOnlySpan<char> userAgent) =>
        userAgent.StartsWith("keelson/") && userAgent.IndexOf(' ') is > 0 and var end
        && IsOlder(userAgent["keelson/".Length..end]);

    private static bool IsOlder(ReadOnlySpan<char> release) =>
        Version.TryParse(release, out Version? number) && number < Number;
}
