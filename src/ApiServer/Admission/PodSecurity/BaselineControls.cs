using Keelson.Objects.CoreV1;
using static Keelson.ApiServer.Admission.PodSecurity.CheckedPod;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>The level that prevents known escalations of privilege (pod-security-admission, policy).</summary>
internal static class BaselineControls
{
    private static readonly string[] DefaultCapabilities =
    [
        "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "SETFCAP",
        "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
    ];

    /// <summary>Null for each control that is met, or that the restricted level replaces by its own.</summary>
    public static Violation?[] Check(CheckedPod pod, SecurityLevel level)
    {
        (bool isRestricted, int minor) = (level.Strictness == SecurityLevel.Restricted, level.Minor);
        return
        [
            AppArmor(pod),
            isRestricted && minor >= 22 ? null : pod.Find(
                "non-default capabilities",
                ofPod: null,
                static context => context?.Capabilities?.Add?.Except(DefaultCapabilities) ?? [],
                static values => $"must not include {values} in securityContext.capabilities.add"),
            HostNamespaces(pod.Spec),
            isRestricted ? null : HostPaths(pod.Spec),
            HostPorts(pod),
            minor >= 34 ? ProbeHosts(pod) : null,
            pod.Find(
                "privileged",
                false,
                static context => context?.Privileged == true,
                "must not set securityContext.privileged=true"),
            (isRestricted ? minor >= 35 : pod.IsRelaxed(minor)) ? null : ProcMount(pod),
            SELinux(pod, minor),
            minor < 19 ? SeccompAnnotations(pod) : isRestricted ? null : Seccomp(pod),
            Sysctls(pod, minor),
            pod.Find(
                "hostProcess",
                pod.PodContext.WindowsOptions?.HostProcess == true,
                static context => context?.WindowsOptions?.HostProcess == true,
                "must not set securityContext.windowsOptions.hostProcess=true"),
        ];
    }

    public static Violation? ProcMount(CheckedPod pod) => pod.Find(
        "procMount",
        ofPod: null,
        static context => [context?.ProcMount is "Default" ? null : context?.ProcMount],
        static values => $"must not set securityContext.procMount to {values}");

    public static Violation? Seccomp(CheckedPod pod) => pod.Find(
        "seccompProfile",
        Unconfined(pod.PodContext.SeccompProfile?.Type),
        static context => [Unconfined(context?.SeccompProfile?.Type)],
        static values => $"must not set securityContext.seccompProfile.type to {values}");

    private static string? Unconfined(string? type) => type is "RuntimeDefault" or "Localhost" ? null : type;

    private static bool IsConfined(string profile) =>
        profile == "runtime/default" || profile.StartsWith("localhost/", StringComparison.Ordinal);

    private static Violation? AppArmor(CheckedPod pod)
    {
        string? own = Unconfined(pod.PodContext.AppArmorProfile?.Type);
        string offenders =
            pod.Offenders(own is not null, static context => Unconfined(context?.AppArmorProfile?.Type) is not null);
        string[] notes = Sorted(
            from annotation in pod.Annotations
            where annotation.Key.StartsWith("container.apparmor.security.beta.kubernetes.io/", StringComparison.Ordinal)
            where annotation.Value.Length > 0 && !IsConfined(annotation.Value)
            select $"{annotation.Key}={GoStrings.Quote(annotation.Value)}");
        var types =
            pod.Containers.Select(static container => Unconfined(container.SecurityContext?.AppArmorProfile?.Type));
        string[] values = [.. Sorted([own, .. types]), .. notes];
        offenders += notes.Length == 0
            ? ""
            : (offenders.Length > 0 ? " and " : "") + Plural("annotation", notes.Length);
        return values.Length == 0 ? null : new(
            Plural("forbidden AppArmor profile", values.Length),
            $"{offenders} must not set AppArmor profile type to {Quote(values)}");
    }

    private static Violation? HostNamespaces(PodSpec spec) => !spec.HostNetwork && !spec.HostPID && !spec.HostIPC
        ? null
        : new("host namespaces", string.Join(
            ", ",
            from item in new[] { ("Network", spec.HostNetwork), ("PID", spec.HostPID), ("IPC", spec.HostIPC) }
            where item.Item2
            select $"host{item.Item1}=true"));

    private static Violation? HostPaths(PodSpec spec) =>
        spec.Volumes?.FindAll(static volume => volume.HostPath is not null) is { Count: > 0 } volumes
            ? new("hostPath volumes", List("volume", [.. volumes.Select(static volume => volume.Name)]))
            : null;

    private static Violation? HostPorts(CheckedPod pod)
    {
        static IEnumerable<string> Of(Container one) =>
            from port in one.Ports ?? [] where port.HostPort != 0 select $"{port.HostPort}";
        string[] ports = Sorted(pod.Containers.SelectMany(Of));
        return ports.Length == 0 ? null : new(
            "hostPort",
            $"{Uses("container", pod.Where(static container => Of(container).Any()))} "
            + $"{Plural("hostPort", ports.Length)} "
            + string.Join(", ", ports));
    }

    private static Violation? ProbeHosts(CheckedPod pod)
    {
        const string Control = "probe or lifecycle host";
        static IEnumerable<string?> Of(Container one) =>
            new[] { one.LivenessProbe, one.ReadinessProbe, one.StartupProbe }
            .SelectMany(static probe => new[] { probe?.HttpGet?.Host, probe?.TcpSocket?.Host })
            .Concat(new[] { one.Lifecycle?.PostStart, one.Lifecycle?.PreStop }
                .SelectMany(static hook => new[] { hook?.HttpGet?.Host, hook?.TcpSocket?.Host }))
            .Where(static host => host is { Length: > 0 });
        string[] hosts = Sorted(pod.Containers.SelectMany(Of));
        return hosts.Length == 0 ? null : new(
            Control,
            $"{Uses("container", Sorted(pod.Where(static container => Of(container).Any())))} {List(Control, hosts)}");
    }

    private static Violation? SELinux(CheckedPod pod, int minor)
    {
        bool IsAllowed(string type) => type is "" or "container_t" or "container_init_t" or "container_kvm_t"
            || (type == "container_engine_t" && minor >= 31);
        bool IsBad(SELinuxOptions? one) =>
            one is not null && (!IsAllowed(one.Type) || one.User.Length > 0 || one.Role.Length > 0);
        SELinuxOptions[] all =
        [
            .. pod.Containers.Select(static container => container.SecurityContext?.SeLinuxOptions)
                .Append(pod.PodContext.SeLinuxOptions)
                .OfType<SELinuxOptions>(),
        ];
        string[] types = Sorted(all.Select(static options => options.Type).Where(type => !IsAllowed(type)));
        string?[] parts =
        [
            types.Length > 0 ? List("type", types) : null,
            all.Any(static options => options.User.Length > 0) ? "user may not be set" : null,
            all.Any(static options => options.Role.Length > 0) ? "role may not be set" : null,
        ];
        return pod.Find(
            "seLinuxOptions",
            IsBad(pod.PodContext.SeLinuxOptions),
            context => IsBad(context?.SeLinuxOptions),
            $"set forbidden securityContext.seLinuxOptions: {string.Join("; ", parts.OfType<string>())}");
    }

    private static Violation? SeccompAnnotations(CheckedPod pod)
    {
        string[] notes = Sorted(
            from key in pod.Containers
                .Select(static container => $"container.seccomp.security.alpha.kubernetes.io/{container.Name}")
                .Append("seccomp.security.alpha.kubernetes.io/pod")
            let profile = pod.Annotations.GetValueOrDefault(key)
            where profile is not (null or "docker/default") && !IsConfined(profile)
            select $"{key}={GoStrings.Quote(profile)}");
        return notes.Length == 0 ? null
            : new("seccompProfile", $"forbidden {Plural("annotation", notes.Length)} {string.Join(", ", notes)}");
    }

    private static Violation? Sysctls(CheckedPod pod, int minor)
    {
        string[] names =
            [.. (pod.PodContext.Sysctls ?? []).Select(static sysctl => sysctl.Name)
                .Where(name => !IsSafe(name, minor))];
        return names.Length == 0 ? null : new("forbidden sysctls", string.Join(", ", names));
    }

    private static bool IsSafe(string sysctl, int minor) => sysctl switch
    {
        "kernel.shm_rmid_forced" or "net.ipv4.ip_local_port_range" or "net.ipv4.tcp_syncookies"
            or "net.ipv4.ping_group_range" or "net.ipv4.ip_unprivileged_port_start" => true,
        "net.ipv4.ip_local_reserved_ports" => minor >= 27,
        "net.ipv4.tcp_keepalive_time" or "net.ipv4.tcp_fin_timeout" or "net.ipv4.tcp_keepalive_intvl"
            or "net.ipv4.tcp_keepalive_probes" => minor >= 29,
        "net.ipv4.tcp_rmem" or "net.ipv4.tcp_wmem" => minor >= 32,
        _ => false,
    };
}
