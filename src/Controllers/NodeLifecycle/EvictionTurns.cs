using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// Lets the nodes of a zone lose their pods one after the other, slower or not at all while many are not ready
/// (kubernetes, pkg/controller/nodelifecycle/node_lifecycle_controller.go: handleDisruption).
/// </summary>
internal sealed class EvictionTurns(ILister<Node> nodes, Heartbeats heartbeats, EvictionLimits limits)
{
    /// <summary>All nodes are looked at for each state, and a cluster may have thousands that ask.</summary>
    private static readonly TimeSpan StateAge = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Region, string Zone), TimeSpan> _next = [];
    private Dictionary<(string Region, string Zone), ZoneHealth> _zones = [];
    private TimeSpan? _stateTime;
    private bool _isOut;

    /// <summary>Takes the zone's turn if it has come.</summary>
    /// <param name="node">Not ready.</param>
    /// <param name="now">By the clock that nobody sets.</param>
    public Eviction For(Node node, TimeSpan now)
    {
        lock (_lock)
        {
            Look(now);
            (string Region, string Zone) zone = ZoneHealth.ZoneOf(node);
            double rate = _zones.GetValueOrDefault(zone).EvictionRate(limits);
            if (_isOut)
            {
                return Eviction.Never;
            }

            if (!NodeTaints.AwaitsEviction(node) || rate <= 0 || _next.GetValueOrDefault(zone) > now)
            {
                return Eviction.Later;
            }

            _next[zone] = now + TimeSpan.FromSeconds(Math.Min(1 / rate, int.MaxValue));
            return Eviction.Now;
        }
    }

    private void Look(TimeSpan now)
    {
        if (now - _stateTime < StateAge)
        {
            return;
        }

        _stateTime = now;
        _zones = ZoneHealth.Of(nodes.List());
        bool wasOut = _isOut;
        _isOut = _zones.Count > 0 && _zones.Values.All(static zone => zone.Ready == 0);
        if (wasOut && !_isOut)
        {
            // The other nodes may only need a moment longer to be heard again.
            heartbeats.Renew();
        }

        foreach ((string, string) zone in _next.Keys.Where(zone => !_zones.ContainsKey(zone)).ToArray())
        {
            _next.Remove(zone);
        }
    }
}
