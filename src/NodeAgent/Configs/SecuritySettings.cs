using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// What processes may do, from the security contexts of pod and container (kubernetes, pkg/securitycontext/util.go and
/// pkg/kubelet/kuberuntime/security_context.go).
/// </summary>
internal static class SecuritySettings
{
    private const string Unconfined = "Unconfined";
    private const string AppArmorAnnotation = "container.apparmor.security.beta.kubernetes.io/";

    private static readonly string[] Masked =
    [
        "/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats",
        "/proc/timer_list", "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware",
        "/sys/devices/virtual/powercap",
    ];

    private static readonly string[] ReadOnly =
        ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

    public static PodNamespaces NamespacesOf(PodSpec spec) => new()
    {
        UsesHostNetwork = spec.HostNetwork,
        UsesHostProcesses = spec.HostPID,
        UsesHostIpc = spec.HostIPC,
        SharesProcesses = spec.ShareProcessNamespace == true,
    };

    /// <summary>For the sandbox, which has no container of the spec.</summary>
    public static ContainerSecurity OfSandbox(PodSpec spec, PodNamespaces spaces)
    {
        ContainerSecurity common = Of(spec, new SecurityContext(), spaces);
        return common with
        {
            IsPrivileged = ContainerRules.AllOf(spec)
                .Any(static container => container.SecurityContext?.Privileged == true)
                || spec.EphemeralContainers?.Exists(static container => container.SecurityContext?.Privileged == true)
                    == true,
            // Runtimes reject a group without a user, and only the runtime knows the sandbox image's user.
            RunAsGroup = common.RunAsUser is null ? null : common.RunAsGroup,
            // The pod's seccomp profile may forbid calls that the sandbox's own process needs.
            SeccompProfile = common.SeccompProfile == Unconfined ? Unconfined : "RuntimeDefault",
            MaskedPaths = [],
            ReadOnlyPaths = [],
        };
    }

    public static ContainerSecurity Of(Pod pod, Container container, RuntimeImage image, PodInputs inputs)
    {
        ContainerSecurity security = Of(pod.Spec, container.SecurityContext ?? new(), inputs.Namespaces);
        SeccompProfile? seccomp = container.SecurityContext?.SeccompProfile ?? pod.Spec.SecurityContext?.SeccompProfile;
        // Runtimes refuse a group without a user, so the image's is named.
        bool lacksUser = security is { RunAsUser: null, RunAsGroup: not null };
        return security with
        {
            RunAsUser = lacksUser && image.UserName.Length == 0 ? image.UserId ?? 0 : security.RunAsUser,
            RunAsUserName = lacksUser ? image.UserName : "",
            SeccompProfile = seccomp?.LocalhostProfile is { } file ? RelativePath.Of(file).In(inputs.SeccompFolder)
                : seccomp is null && inputs.HasDefaultSeccomp ? "RuntimeDefault"
                : security.SeccompProfile,
            AppArmor = AppArmorOf(pod, container),
        };
    }

    /// <summary>
    /// The container's own profile, the one of the older annotation, or the pod's (kubernetes,
    /// pkg/security/apparmor/helpers.go: GetProfile).
    /// </summary>
    public static AppArmorProfile? AppArmorOf(Pod pod, Container container) =>
        container.SecurityContext?.AppArmorProfile
        ?? pod.Metadata.Annotations?.GetValueOrDefault(AppArmorAnnotation + container.Name)?.Split('/', 2) switch
        {
            ["runtime", "default"] => new AppArmorProfile { Type = "RuntimeDefault" },
            ["unconfined"] => new AppArmorProfile { Type = Unconfined },
            ["localhost", var name] => new AppArmorProfile { Type = "Localhost", LocalhostProfile = name },
            _ => pod.Spec.SecurityContext?.AppArmorProfile,
        };

    /// <summary>The user that all containers of a pod run as; null if they differ, or one does not say.</summary>
    public static long? CommonUserOf(PodSpec spec) => ContainerRules.AllOf(spec)
        .Select(container => container.SecurityContext?.RunAsUser ?? spec.SecurityContext?.RunAsUser)
        .Distinct().ToArray() is [var user] ? user : null;

    /// <summary>Why the container would violate runAsNonRoot; null if it would not.</summary>
    public static string? RootErrorOf(PodSpec spec, SecurityContext? own, RuntimeImage image)
    {
        long? user = own?.RunAsUser ?? spec.SecurityContext?.RunAsUser;
        return (own?.RunAsNonRoot ?? spec.SecurityContext?.RunAsNonRoot) != true ? null
            : user == 0 ? "container's runAsUser breaks non-root policy"
            : user is not null ? null
            : image.UserName.Length > 0
                ? $"container has runAsNonRoot and image has non-numeric user ({image.UserName}), "
                    + "cannot verify user is non-root"
            : image.UserId is null or 0 ? "container has runAsNonRoot and image will run as root"
            : null;
    }

    private static ContainerSecurity Of(PodSpec spec, SecurityContext own, PodNamespaces spaces)
    {
        PodSecurityContext pod = spec.SecurityContext ?? new();
        bool isMasked = own.Privileged != true && own.ProcMount != "Unmasked";
        return new ContainerSecurity
        {
            IsPrivileged = own.Privileged == true,
            AddedCapabilities = own.Capabilities?.Add ?? [],
            DroppedCapabilities = own.Capabilities?.Drop ?? [],
            RunAsUser = own.RunAsUser ?? pod.RunAsUser,
            RunAsGroup = own.RunAsGroup ?? pod.RunAsGroup,
            SupplementalGroups = [.. pod.SupplementalGroups ?? [], .. pod.FsGroup is { } group ? [group] : (long[])[]],
            HasStrictGroups = pod.SupplementalGroupsPolicy == "Strict",
            IsRootReadOnly = own.ReadOnlyRootFilesystem == true,
            HasNoNewPrivileges = own.AllowPrivilegeEscalation == false,
            SeccompProfile = (own.SeccompProfile ?? pod.SeccompProfile)?.Type ?? Unconfined,
            SELinux = own.SeLinuxOptions ?? pod.SeLinuxOptions,
            MaskedPaths = isMasked ? Masked : [],
            ReadOnlyPaths = isMasked ? ReadOnly : [],
            Namespaces = spaces,
        };
    }
}
