namespace Keelson.NodeAgent.Configs;

/// <summary>Kernel settings of pods (kubernetes, pkg/kubelet/sysctl: safe_sysctls.go and allowlist.go).</summary>
internal static class Sysctls
{
    /// <summary>These sysctls change nothing for the node or for other pods.</summary>
    private static readonly string[] Safe =
    [
        "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.ip_local_reserved_ports",
        "net.ipv4.ip_unprivileged_port_start", "net.ipv4.ping_group_range", "net.ipv4.tcp_fin_timeout",
        "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_keepalive_time",
        "net.ipv4.tcp_rmem", "net.ipv4.tcp_syncookies", "net.ipv4.tcp_wmem",
    ];

    /// <summary>With dots between its parts. Between slashes, a dot is part of a name (sysctl.d(5)).</summary>
    public static string Normalize(string name) => name.FirstOrDefault(
        static character => character is '.' or '/') == '/'
        ? string.Concat(name.Select(static character => character switch { '/' => '.', '.' => '/', _ => character }))
        : name;

    /// <summary>Why the pod may not have one of its settings; null if it may have all.</summary>
    /// <param name="allowed">Beside the safe ones: names, or beginnings with a star.</param>
    public static string? Validate(PodSpec spec, IReadOnlyList<string> allowed) => (spec.SecurityContext?.Sysctls ?? [])
        .Select(sysctl => Validate(Normalize(sysctl.Name), spec, allowed))
        .FirstOrDefault(static error => error is not null);

    private static string? Validate(string name, PodSpec spec, IReadOnlyList<string> allowed)
    {
        bool isOfNetwork = name.StartsWith("net.", StringComparison.Ordinal);
        return !Safe.Contains(name) && !allowed.Any(pattern => Matches(Normalize(pattern), name))
                ? $"\"{name}\" not allowlisted"
            : isOfNetwork && spec.HostNetwork ? $"\"{name}\" not allowed with host Net enabled"
            : !isOfNetwork && spec.HostIPC ? $"\"{name}\" not allowed with host IPC enabled"
            : null;
    }

    private static bool Matches(string pattern, string name) =>
        pattern.EndsWith('*') ? name.StartsWith(pattern[..^1], StringComparison.Ordinal) : name == pattern;
}
