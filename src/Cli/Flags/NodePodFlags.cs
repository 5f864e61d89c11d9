using Keelson.Hosting.Nodes;
using Keelson.Machines.Installation;

namespace Keelson.Cli.Flags;

/// <summary>How a node treats its pods. The names are the kubelet's where it has the same setting.</summary>
internal sealed class NodePodFlags
{
    private readonly Option<string> _logs =
        Define.Text("--pod-logs-dir", "", "Directory for container logs. Defaults to /var/log/pods for root.")
            .AsPath(PathKind.FolderOrNone);

    private readonly Option<string> _resolver =
        Define.Text("--resolv-conf", "", "Resolver file for pods. Defaults to the host's.").AsPath(PathKind.FileOrNone);

    private readonly Option<string> _sysctls = Define.Text(
        "--allowed-unsafe-sysctls", "", "Unsafe sysctls that pods may set, such as kernel.msg*,net.core.somaxconn.");

    private readonly Option<string> _manifests =
        Define.Text("--pod-manifest-path", "", "Directory of static pod manifests.").AsPath(PathKind.Unchecked);

    private readonly Option<bool> _seccomp = Define.Flag<bool>(
        "--seccomp-default", "Use the runtime's default seccomp profile for containers that name none.");

    private readonly Option<string?> _providers = Define.Flag<string?>(
        "--image-credential-provider-config", "CredentialProviderConfig file, or a directory of such files.")
        .AsPath(PathKind.Unchecked);

    private readonly Option<string?> _providerPrograms =
        Define.Flag<string?>("--image-credential-provider-bin-dir", "Directory of the credential providers' programs.")
            .AsPath(PathKind.Unchecked);

    private readonly Option<string?> _archives = Define.Folder(
        "--images-dir",
        "Directory of image archives to import at the start. Defaults to images in the data directory.");

    private readonly Option<string?> _hosts = Define.Folder(
        "--registry-hosts-dir", "Directory in containerd's registry.config_path, if the node cannot find it.");

    private readonly Option<string> _shutdown = Define.Duration(
        "--shutdown-grace-period",
        "1m",
        "Longest grace period of a pod when systemd shuts the machine down; 0 leaves pods to systemd.");

    private readonly RegistryFlags _registries = new();
    private readonly NodeResourceFlags _resources;
    private readonly Option<int> _images;
    private readonly Option<bool> _takesOver;

    /// <param name="isServer">
    /// Whether eviction and image removal have the kubelet's defaults. Otherwise they are off unless a flag says so:
    /// the machine may be somebody's workstation.
    /// </param>
    /// <param name="takesOver">The default of <see cref="FlagNames.TakeOver"/>.</param>
    public NodePodFlags(bool isServer, bool takesOver)
    {
        _resources = new NodeResourceFlags(isServer);
        _providers.Validators.Add(ValidateProviders);
        _images = Define.Flag<int>(
            "--image-gc-high-threshold", "Disk usage in percent at which unused images are removed; 0 disables it.")
            .WithDefault(isServer ? MachineSettings.ServerImagePercent : 0)
            .Between(0, 100, "0 to 100");
        _takesOver = Define.Flag<bool>(
            FlagNames.TakeOver, "Start even if the runtime has another node's pods, and remove them.")
            .WithDefault(takesOver);
    }

    public void AddTo(Command command)
    {
        _resources.AddTo(command);
        command.AddFlags(HelpGroup.Node, _manifests, _images, _providers, _providerPrograms, _archives, _hosts);
        _registries.AddTo(command);
        command.AddFlags(HelpGroup.Node, _logs, _resolver, _sysctls, _seccomp, _shutdown, _takesOver);
    }

    public MachineNodeOptions Read(ParseResult flags, MachineNodeOptions options) => _resources.Read(flags, options with
    {
        LogDirectory = flags.GetRequiredValue(_logs),
        ResolverFile = flags.GetRequiredValue(_resolver),
        ImageDirectory = flags.GetValue(_archives),
        HostsDirectory = flags.GetValue(_hosts),
        ShutdownGrace = flags.ReadDuration(_shutdown),
        TakesOverRuntime = flags.GetValue(_takesOver),
        Slices = new SystemdSlices(TimeProvider.System),
        Settings = options.Settings with
        {
            AllowedUnsafeSysctls = flags.GetRequiredValue(_sysctls).Split(',', StringSplitOptions.RemoveEmptyEntries),
            StaticPodDirectory = flags.GetRequiredValue(_manifests),
            ImageHighPercent = flags.GetRequiredValue(_images),
            Registries = _registries.Read(flags),
            HasDefaultSeccomp = flags.GetValue(_seccomp),
            CredentialProviders = flags.GetValue(_providers) is { Length: > 0 } path
                ? CredentialProviderFile.Read(path, flags.GetValue(_providerPrograms)!)
                : [],
        },
    });

    private void ValidateProviders(OptionResult result)
    {
        string? error = result.Tokens is not [.., { Value: { Length: > 0 } path }] ? null
            : result.GetResult(_providerPrograms)?.Tokens is not [.., { Value: { Length: > 0 } programs }]
                ? $"needs {_providerPrograms.Name}"
            : Define.FindError(() => CredentialProviderFile.Read(path, programs));
        if (error is not null)
        {
            result.AddError($"{_providers.Name} {error}");
        }
    }
}
