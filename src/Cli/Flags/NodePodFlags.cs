using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Cli.Help;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;

namespace Keelson.Cli.Flags;

/// <summary>How a node treats its pods. The names are the kubelet's where it has the same setting.</summary>
internal sealed class NodePodFlags
{
    public const string TakeOver = "--take-over-runtime";

    private readonly Option<string> _logs =
        Define.Text("--pod-logs-dir", "", "Directory for container logs. Defaults to /var/log/pods for root.");

    private readonly Option<string> _resolver =
        Define.Text("--resolv-conf", "", "Resolver file for pods. Defaults to the host's.");

    private readonly Option<string> _sysctls = Define.Text(
        "--allowed-unsafe-sysctls", "", "Unsafe sysctls that pods may set, such as kernel.msg*,net.core.somaxconn.");

    private readonly Option<string> _manifests =
        Define.Text("--pod-manifest-path", "", "Directory of static pod manifests.");

    private readonly Option<string> _eviction;
    private readonly Option<int> _images;
    private readonly Option<bool> _takesOver;

    /// <param name="isServer">
    /// Whether eviction and image removal have the kubelet's defaults. Otherwise they are off unless a flag says so:
    /// the machine may be somebody's workstation.
    /// </param>
    /// <param name="takesOver">The default of <see cref="TakeOver"/>.</param>
    public NodePodFlags(Func<SymbolResult, bool> isServer, bool takesOver)
    {
        _eviction = Define.Text(
            "--eviction-hard", "", "Eviction thresholds, such as memory.available<100Mi. Empty disables eviction.")
            .Accepting(NodePreflight.IsEvictionValid, "thresholds such as memory.available<100Mi,nodefs.available<10%");
        _eviction.DefaultValueFactory =
            flags => isServer(flags) ? "memory.available<100Mi,nodefs.available<10%,imagefs.available<15%" : "";
        _images = new Option<int>("--image-gc-high-threshold")
        {
            Description = "Disk usage in percent at which unused images are removed; 0 disables it.",
            DefaultValueFactory = flags => isServer(flags) ? 85 : 0,
        }.Between(0, 100, "0 to 100");
        _takesOver = Define.Flag<bool>(TakeOver, "Start even if the runtime has another node's pods, and remove them.")
            .WithDefault(takesOver);
    }

    public void AddTo(Command command) =>
        command.AddFlags(HelpGroup.Node, _manifests, _eviction, _images, _logs, _resolver, _sysctls, _takesOver);

    public MachineNodeOptions Read(ParseResult flags, MachineNodeOptions options) => options with
    {
        LogDirectory = flags.GetRequiredValue(_logs),
        ResolverFile = flags.GetRequiredValue(_resolver),
        AllowedUnsafeSysctls = flags.GetRequiredValue(_sysctls).Split(',', StringSplitOptions.RemoveEmptyEntries),
        StaticPodDirectory = flags.GetRequiredValue(_manifests),
        EvictionHard = flags.GetRequiredValue(_eviction),
        ImageHighPercent = flags.GetRequiredValue(_images),
        TakesOverRuntime = flags.GetValue(_takesOver),
    };
}
