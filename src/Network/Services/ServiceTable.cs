using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// The plans of all services and pods of one family, and their rules. The cost of a new plan depends on its own size,
/// not on the number of others.
/// </summary>
internal sealed class ServiceTable(RuleTable rules, ProxyNode node)
{
    private readonly Dictionary<string, ProxyPlan> _plans = new(StringComparer.Ordinal);

    /// <summary>The claimants of each destination; the first one wins.</summary>
    private readonly Dictionary<Destination, Forwarding[]> _claims = [];

    private readonly HashSet<Destination> _changedUdp = [];

    public bool IsEmpty => _plans.Count == 0;

    public IEnumerable<Relay> Relays => _plans.Values.SelectMany(static plan => plan.Relays);

    public IEnumerable<HealthCheckPort> HealthChecks =>
        _plans.Values.Select(static plan => plan.HealthCheckPort).OfType<HealthCheckPort>();

    /// <param name="key">Names the service or the pod among all of both.</param>
    /// <param name="plan">Takes the place of its last one.</param>
    public void Set(string key, ProxyPlan plan)
    {
        _plans.Remove(key, out ProxyPlan? before);
        if (plan.Forwardings.Count > 0)
        {
            _plans.Add(key, plan);
        }

        HashSet<Forwarding> gone = new(before?.Forwardings ?? [], ReferenceEqualityComparer.Instance);
        ILookup<Destination, Forwarding> added = plan.Forwardings.ToLookup(static forwarding => forwarding.Destination);
        IEnumerable<Destination> touched =
            gone.Concat(plan.Forwardings).Select(static forwarding => forwarding.Destination);
        foreach (Destination destination in touched.Distinct())
        {
            Forwarding[] claims = _claims.GetValueOrDefault(destination, []);
            Grant(destination, claims.FirstOrDefault(), [
                .. claims.Where(forwarding => !gone.Contains(forwarding)).Concat(added[destination])
                    .OrderBy(static forwarding => forwarding.Kind)
                    .ThenBy(static forwarding => forwarding.Owner, StringComparer.Ordinal)]);
        }
    }

    /// <summary>
    /// The UDP destinations that changed since the last call, with the endpoints that still serve them. An active flow
    /// sticks to the backend of its first packet, so flows to other backends have to be deleted.
    /// </summary>
    public Dictionary<Destination, HashSet<IPEndPoint>> TakeChangedUdp()
    {
        var changed = _changedUdp.ToDictionary(
            static destination => destination, destination => ServersOf(_claims.GetValueOrDefault(destination)?[0]));
        _changedUdp.Clear();
        return changed;
    }

    private static HashSet<IPEndPoint> ServersOf(Forwarding? forwarding) =>
        forwarding is null
            ? []
            : [.. forwarding.Backends.Select(static backend => backend.Address), .. forwarding.Serving];

    private void Grant(Destination destination, Forwarding? before, Forwarding[] claims)
    {
        List<TableItem> old = ForwardingRules.Of(before, node);
        List<TableItem> now = ForwardingRules.Of(claims.FirstOrDefault(), node);
        if (claims.Length > 0)
        {
            _claims[destination] = claims;
        }
        else
        {
            _claims.Remove(destination);
        }

        bool hasChanged = !old.SequenceEqual(now);
        if (hasChanged)
        {
            rules.Replace(old, now);
        }

        if (destination.Protocol == "udp"
            && (hasChanged || !ServersOf(before).SetEquals(ServersOf(claims.FirstOrDefault()))))
        {
            _changedUdp.Add(destination);
        }
    }
}
