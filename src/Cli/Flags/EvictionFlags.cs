using Keelson.Controllers.NodeLifecycle;

namespace Keelson.Cli.Flags;

/// <summary>Rate limits for evicting pods from unreachable nodes, with kube-controller-manager's flags.</summary>
internal sealed class EvictionFlags
{
    private static readonly EvictionLimits Defaults = new();

    private readonly Option<double> _rate = Define.Flag<double>(
        "--node-eviction-rate", "Failed nodes per second and zone whose pods are evicted.")
        .WithDefault(Defaults.NodeEvictionRate);

    private readonly Option<double> _secondaryRate = Define.Flag<double>(
        "--secondary-node-eviction-rate", "Eviction rate in a large unhealthy zone. Small ones evict nothing.")
        .WithDefault(Defaults.SecondaryNodeEvictionRate);

    private readonly Option<double> _threshold = Define.Flag<double>(
        "--unhealthy-zone-threshold", "Fraction of NotReady nodes (at least 3) that makes a zone unhealthy.")
        .WithDefault(Defaults.UnhealthyZoneThreshold);

    private readonly Option<int> _large = Define.Flag<int>(
        "--large-cluster-size-threshold", "Number of nodes above which a zone counts as large.")
        .WithDefault(Defaults.LargeClusterSizeThreshold);

    public void AddTo(Command command) =>
        command.AddFlags(HelpGroup.Controllers, _rate, _secondaryRate, _threshold, _large);

    public EvictionLimits Read(ParseResult flags) => new()
    {
        NodeEvictionRate = flags.GetValue(_rate),
        SecondaryNodeEvictionRate = flags.GetValue(_secondaryRate),
        UnhealthyZoneThreshold = flags.GetValue(_threshold),
        LargeClusterSizeThreshold = flags.GetValue(_large),
    };
}
