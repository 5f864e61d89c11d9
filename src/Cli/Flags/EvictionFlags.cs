using System.CommandLine;
using Keelson.Controllers.NodeLifecycle;

namespace Keelson.Cli.Flags;

/// <summary>Rate limits for evicting pods from unreachable nodes, with kube-controller-manager's flags.</summary>
internal sealed class EvictionFlags
{
    private static readonly EvictionLimits Defaults = new();

    private readonly Option<double> _rate = Define.Flag<double>(
        "--node-eviction-rate", "Nodes that may lose their pods in a second when they are not ready, in each zone.")
        .WithDefault(Defaults.NodeEvictionRate);

    private readonly Option<double> _secondaryRate = Define.Flag<double>(
        "--secondary-node-eviction-rate", "The same in a large zone that is unhealthy; in a small one, pods stay.")
        .WithDefault(Defaults.SecondaryNodeEvictionRate);

    private readonly Option<double> _threshold = Define.Flag<double>(
        "--unhealthy-zone-threshold",
        "The share of nodes that are not ready from which on a zone is unhealthy; at least three nodes.")
        .WithDefault(Defaults.UnhealthyZoneThreshold);

    private readonly Option<int> _large = Define.Flag<int>(
        "--large-cluster-size-threshold", "A zone with more nodes is large.")
        .WithDefault(Defaults.LargeClusterSizeThreshold);

    public void AddTo(Command command)
    {
        command.Add(_rate);
        command.Add(_secondaryRate);
        command.Add(_threshold);
        command.Add(_large);
    }

    public EvictionLimits Read(ParseResult flags) => new()
    {
        NodeEvictionRate = flags.GetValue(_rate),
        SecondaryNodeEvictionRate = flags.GetValue(_secondaryRate),
        UnhealthyZoneThreshold = flags.GetValue(_threshold),
        LargeClusterSizeThreshold = flags.GetValue(_large),
    };
}
