using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent;

namespace Keelson.Cli.Flags;

/// <summary>How a node treats its pods. The names are the kubelet's where it has the same setting.</summary>
internal sealed class NodePodFlags
{
    public const string TakeOver = "--take-over-runtime";

    private readonly Option<string> _logs = Define.Text(
        "--pod-logs-dir", "", "The directory for logs of containers; otherwise /var/log/pods, if this runs as root.");

    private readonly Option<string> _resolver =
        Define.Text("--resolv-conf", "", "The file with the name servers that pods get; otherwise the machine's.");

    private readonly Option<string> _sysctls = Define.Text(
        "--allowed-unsafe-sysctls", "", "Further kernel settings that pods may set: kernel.msg*,net.core.somaxconn");

    private readonly Option<string> _manifests =
        Define.Text("--pod-manifest-path", "", "A directory with manifests of pods that run here in any case.");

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
        _eviction = Define.Text("--eviction-hard", "", "Pods are evicted when less is left; empty for never.")
            .Accepting(NodePreflight.IsEvictionValid, "thresholds such as memory.available<100Mi,nodefs.available<10%");
        _eviction.DefaultValueFactory =
            flags => isServer(flags) ? "memory.available<100Mi,nodefs.available<10%,imagefs.available<15%" : "";
        _images = new Option<int>("--image-gc-high-threshold")
        {
            Description = "Unused images are removed when so many percent of their disk are full; 0 for never.",
            DefaultValueFactory = flags => isServer(flags) ? 85 : 0,
        }.Between(0, 100, "0 to 100");
        _takesOver = Define.Flag<bool>(
            TakeOver, "Starts even if the runtime runs pods of another node, and removes those it does not know.")
            .WithDefault(takesOver);
    }

    public void AddTo(Command command) => Array.ForEach<Option>(
        [_manifests, _eviction, _images, _logs, _resolver, _sysctls, _takesOver], command.Options.Add);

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
