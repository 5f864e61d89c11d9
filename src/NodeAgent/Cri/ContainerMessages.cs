using Google.Protobuf;
using Keelson.NodeAgent.Cri.Messages;
using Keelson.NodeAgent.Runtime;
using ContainerConfig = Keelson.NodeAgent.Runtime.ContainerConfig;

namespace Keelson.NodeAgent.Cri;

/// <summary>A container's configuration as CRI's message.</summary>
internal static class ContainerMessages
{
    public static Messages.ContainerConfig Of(ContainerConfig config)
    {
        var message = new Messages.ContainerConfig
        {
            Metadata = new ContainerMetadata { Name = config.Name, Attempt = (uint)config.Attempt },
            Image = new ImageSpec { Image = config.Image },
            WorkingDir = config.WorkingDirectory,
            LogPath = config.LogPath,
            Stdin = config.HasStdin,
            StdinOnce = config.ClosesStdin,
            Tty = config.HasTerminal,
            Linux = new LinuxContainerConfig
            {
                Resources = Of(config.Resources),
                SecurityContext = Of(config.Security),
            },
        };
        message.Command.Add(config.Command);
        message.Args.Add(config.Args);
        message.Envs.Add(config.Environment.Select(static pair =>
            new KeyValue { Key = pair.Key, Value = ByteString.CopyFromUtf8(pair.Value) }));
        message.Mounts.Add(config.Mounts.Select(mount => Of(mount, config.Security.Namespaces)));
        message.Devices.Add(config.Devices.Select(static device => new Device
        {
            HostPath = device.HostPath,
            ContainerPath = device.ContainerPath,
            Permissions = device.Permissions ?? (device.IsReadOnly ? "r" : "mrw"),
        }));
        message.CdiDevices.Add(config.CdiDevices.Select(static name => new CDIDevice { Name = name }));
        message.Labels.Add(config.Labels.ToDictionary());
        message.Annotations.Add(config.Annotations.ToDictionary());
        return message;
    }

    private static Mount Of(ContainerMount mount, PodNamespaces spaces) => new()
    {
        HostPath = mount.HostPath,
        ContainerPath = mount.ContainerPath,
        Image = mount.Image.Length > 0 ? new ImageSpec { Image = mount.Image } : null,
        ImageSubPath = mount.ImageSubPath,
        Readonly = mount.IsReadOnly,
        RecursiveReadOnly = mount.IsRecursivelyReadOnly,
        SelinuxRelabel = mount.IsRelabelled,
        UidMappings = { SandboxMessages.MappingsOf(spaces) },
        GidMappings = { SandboxMessages.MappingsOf(spaces) },
        Propagation = mount.Propagation switch
        {
            "HostToContainer" => MountPropagation.PropagationHostToContainer,
            "Bidirectional" => MountPropagation.PropagationBidirectional,
            _ => MountPropagation.PropagationPrivate,
        },
    };

    public static LinuxContainerResources Of(ContainerResources resources) => new()
    {
        CpuShares = resources.CpuShares,
        CpuQuota = resources.CpuQuota,
        CpuPeriod = resources.CpuPeriod,
        MemoryLimitInBytes = resources.MemoryLimit,
        MemorySwapLimitInBytes = resources.MemoryAndSwapLimit,
        OomScoreAdj = resources.OutOfMemoryScore,
        Unified = { resources.Unified.ToDictionary() },
        HugepageLimits =
        {
            resources.HugePageLimits.Select(static pair =>
                new HugepageLimit { PageSize = pair.Key, Limit = (ulong)pair.Value }),
        },
    };

    private static LinuxContainerSecurityContext Of(ContainerSecurity security)
    {
        var message = new LinuxContainerSecurityContext
        {
            Privileged = security.IsPrivileged,
            NamespaceOptions = SandboxMessages.Of(security.Namespaces),
            Capabilities = new Capability(),
            RunAsUser = SandboxMessages.Number(security.RunAsUser),
            RunAsUsername = security.RunAsUserName,
            SupplementalGroupsPolicy = SandboxMessages.GroupsPolicyOf(security),
            SelinuxOptions = SandboxMessages.Of(security.SELinux),
            RunAsGroup = SandboxMessages.Number(security.RunAsGroup),
            ReadonlyRootfs = security.IsRootReadOnly,
            NoNewPrivs = security.HasNoNewPrivileges,
            Seccomp = SandboxMessages.ProfileOf(security.SeccompProfile),
        };
        message.Capabilities.AddCapabilities.Add(security.AddedCapabilities);
        message.Capabilities.DropCapabilities.Add(security.DroppedCapabilities);
        message.SupplementalGroups.Add(security.SupplementalGroups);
        message.MaskedPaths.Add(security.MaskedPaths);
        message.ReadonlyPaths.Add(security.ReadOnlyPaths);
        if (security.AppArmor is { } profile)
        {
            (message.Apparmor, message.ApparmorProfile) = Of(profile);
        }

        return message;
    }

    /// <summary>The profile as a message, and as the text that older runtimes read instead.</summary>
    private static (SecurityProfile Message, string Text) Of(AppArmorProfile profile) => profile.Type switch
    {
        "RuntimeDefault" => (SandboxMessages.ProfileOf(profile.Type), "runtime/default"),
        "Unconfined" => (SandboxMessages.ProfileOf(profile.Type), "unconfined"),
        _ => (SandboxMessages.LocalProfileOf(profile.LocalhostProfile ?? ""), $"localhost/{profile.LocalhostProfile}"),
    };
}
