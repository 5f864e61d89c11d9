using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// Evicts pods from the nodes of a zone one node at a time, more slowly or not at all while many are not ready
/// (kubernetes, pkg/controller/nodelifecycle/node_lifecycle_controller.go: handleDisruption).
/// </summary>
internal sealed class EvictionLimiter(ILister<Node> nodes, Heartbeats heartbeats, EvictionLimits limits)
{
    /// <summary>How long zone states are cached: computing them scans all nodes, and thousands may ask.</summary>
    private static readonly TimeSpan StateAge = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Region, string Zone), TimeSpan> _next = [];
    private Dictionary<(string Region, string Zone), ZoneHealth> _zones = [];
    private TimeSpan? _stateTime;
    private bool _isOut;

    /// <summary>Uses up the zone's next eviction slot if it is due.</summary>
    /// <param name="node">Not ready.</param>
    /// <param name="now">By the monotonic clock.</param>
    public Eviction For(Node node, TimeSpan now)
    {
        lock (_lock)
        {
            RefreshZones(now);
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

    private void RefreshZones(TimeSpan now)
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
            // The other nodes may just need a moment longer to report again.
            heartbeats.Renew();
        }

        foreach ((string, string) zone in _next.Keys.Where(zone => !_zones.ContainsKey(zone)).ToArray())
        {
            _next.Remove(zone);
        }
    }
}
