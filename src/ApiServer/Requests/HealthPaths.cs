namespace Keelson.ApiServer.Requests;

/// <summary>
/// The paths of the health checks: each of the three roots, and each single check below it (apiserver,
/// pkg/server/healthz/healthz.go).
/// </summary>
internal static class HealthPaths
{
    /// <summary>Passes while the process responds.</summary>
    public const string Ping = "ping";

    /// <summary>Passes while the store responds.</summary>
    public const string Store = "etcd";

    /// <summary>Passes while the KMS plugins work. Only on servers that may have one, and never in /livez.</summary>
    public const string Kms = "kms-providers";

    private static readonly string[] Roots = ["/healthz", "/livez", "/readyz"];

    public static IReadOnlyList<string> Checks { get; } = [Ping, Store];

    /// <summary>Every path that is served.</summary>
    public static IEnumerable<string> All =>
        from root in Roots
        from path in (string[])[root, .. Checks.Select(check => $"{root}/{check}")]
        select path;

    /// <summary>Whether a path is one of a health check; such a request is never refused for load.</summary>
    public static bool IsProbe(string path) =>
        Array.Exists(Roots, root => path.StartsWith(root, StringComparison.Ordinal)
            && (path.Length == root.Length || path[root.Length] == '/'));
}
