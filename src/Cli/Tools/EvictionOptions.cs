using System.CommandLine;
using Keelson.Controllers.NodeLifecycle;

namespace Keelson.Cli.Tools;

/// <summary>Rate limits for evicting pods from unreachable nodes, with kube-controller-manager's flags.</summary>
internal sealed class EvictionOptions
{
    private static readonly EvictionLimits Defaults = new();

    private readonly Option<double> _rate = new("--node-eviction-rate")
    {
        Description = "Nodes that may lose their pods in a second when they are not ready, in each zone.",
        DefaultValueFactory = static _ => Defaults.NodeEvictionRate,
    };

    private readonly Option<double> _secondaryRate = new("--secondary-node-eviction-rate")
    {
        Description = "The same in a large zone that is unhealthy; in a small one, pods stay.",
        DefaultValueFactory = static _ => Defaults.SecondaryNodeEvictionRate,
    };

    private readonly Option<double> _threshold = new("--unhealthy-zone-threshold")
    {
        Description = "The share of nodes that are not ready from which on a zone is unhealthy; at least three nodes.",
        DefaultValueFactory = static _ => Defaults.UnhealthyZoneThreshold,
    };

    private readonly Option<int> _large = new("--large-cluster-size-threshold")
    {
        Description = "A zone with more nodes is large.",
        DefaultValueFactory = static _ => Defaults.LargeClusterSizeThreshold,
    };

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
