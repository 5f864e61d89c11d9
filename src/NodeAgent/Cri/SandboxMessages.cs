using Keelson.NodeAgent.Cri.Messages;
using Keelson.NodeAgent.Runtime;
using PodSandboxConfig = Keelson.NodeAgent.Runtime.PodSandboxConfig;
using PortMapping = Keelson.NodeAgent.Runtime.PortMapping;

namespace Keelson.NodeAgent.Cri;

/// <summary>A sandbox's configuration as CRI's message.</summary>
internal static class SandboxMessages
{
    public static Messages.PodSandboxConfig Of(PodSandboxConfig config)
    {
        var message = new Messages.PodSandboxConfig
        {
            Metadata = new PodSandboxMetadata
            {
                Name = config.Pod.Name,
                Namespace = config.Pod.Namespace,
                Uid = config.Pod.Uid,
                Attempt = (uint)config.Attempt,
            },
            Hostname = config.Hostname,
            LogDirectory = config.LogDirectory,
            Linux = new LinuxPodSandboxConfig
            {
                CgroupParent = config.CgroupParent,
                SecurityContext = SecurityOf(config),
                Resources = config.Resources is { } resources ? ContainerMessages.Of(resources) : null,
                Overhead = config.Overhead is { } overhead ? ContainerMessages.Of(overhead) : null,
            },
        };
        message.Labels.Add(config.Labels.ToDictionary());
        message.Annotations.Add(config.Annotations.ToDictionary());
        message.Linux.Sysctls.Add(config.Sysctls.ToDictionary());
        message.PortMappings.Add(config.PortMappings.Select(Of));
        if (config.Dns is { } dns)
        {
            message.DnsConfig = new DNSConfig
            {
                Servers = { dns.Servers },
                Searches = { dns.Searches },
                Options = { dns.Options },
            };
        }

        return message;
    }

    /// <remarks>CRI's default for processes is the pod's namespace, in which the sandbox is PID 1.</remarks>
    public static NamespaceOption Of(PodNamespaces spaces) => new()
    {
        Network = spaces.UsesHostNetwork ? NamespaceMode.Node : NamespaceMode.Pod,
        Ipc = spaces.UsesHostIpc ? NamespaceMode.Node : NamespaceMode.Pod,
        Pid = spaces.UsesHostProcesses ? NamespaceMode.Node
            : spaces.SharesProcesses ? NamespaceMode.Pod
            : spaces.TargetContainerId.Length > 0 ? NamespaceMode.Target
            : NamespaceMode.Container,
        TargetId = spaces.TargetContainerId,
        UsernsOptions = spaces.FirstHostUser is null ? null : new UserNamespace
        {
            Mode = NamespaceMode.Pod,
            Uids = { MappingsOf(spaces) },
            Gids = { MappingsOf(spaces) },
        },
    };

    /// <summary>The ID mappings, which serve both users and groups; none without a user namespace.</summary>
    public static IDMapping[] MappingsOf(PodNamespaces spaces) =>
        spaces.FirstHostUser is { } first ? [new IDMapping { HostId = first, Length = PodNamespaces.UserCount }] : [];

    public static SELinuxOption? Of(SELinuxOptions? label) => label is null ? null
        : new SELinuxOption { User = label.User, Role = label.Role, Type = label.Type, Level = label.Level };

    public static SupplementalGroupsPolicy GroupsPolicyOf(ContainerSecurity security) =>
        security.HasStrictGroups ? SupplementalGroupsPolicy.Strict : SupplementalGroupsPolicy.Merge;

    public static SecurityProfile ProfileOf(string profile) => profile switch
    {
        "RuntimeDefault" => new SecurityProfile { ProfileType = SecurityProfile.Types.ProfileType.RuntimeDefault },
        "Unconfined" => new SecurityProfile { ProfileType = SecurityProfile.Types.ProfileType.Unconfined },
        _ => LocalProfileOf(profile),
    };

    public static SecurityProfile LocalProfileOf(string name) =>
        new() { ProfileType = SecurityProfile.Types.ProfileType.Localhost, LocalhostRef = name };

    public static Int64Value? Number(long? value) => value is { } number ? new Int64Value { Value = number } : null;

    private static LinuxSandboxSecurityContext SecurityOf(PodSandboxConfig config)
    {
        var message = new LinuxSandboxSecurityContext { NamespaceOptions = Of(config.Namespaces) };
        if (config.Security is { } security)
        {
            message.Privileged = security.IsPrivileged;
            message.RunAsUser = Number(security.RunAsUser);
            message.RunAsGroup = Number(security.RunAsGroup);
            message.SupplementalGroups.Add(security.SupplementalGroups);
            message.SupplementalGroupsPolicy = GroupsPolicyOf(security);
            message.SelinuxOptions = Of(security.SELinux);
            message.Seccomp = ProfileOf(security.SeccompProfile);
        }

        return message;
    }

    private static Messages.PortMapping Of(PortMapping port) => new()
    {
        Protocol = port.Protocol switch
        {
            "UDP" => Protocol.Udp,
            "SCTP" => Protocol.Sctp,
            _ => Protocol.Tcp,
        },
        ContainerPort = port.ContainerPort,
        HostPort = port.HostPort,
        HostIp = port.HostAddress,
    };
}
