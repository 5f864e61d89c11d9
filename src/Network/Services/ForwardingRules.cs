using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// What a forwarding adds to the table: elements of shared maps, and chains that are mostly shared too.
/// </summary>
internal static class ForwardingRules
{
    public static List<TableItem> Of(Forwarding? forwarding, ProxyNode node)
    {
        List<TableItem> items = [];
        if (forwarding is null)
        {
            return items;
        }

        Destination destination = forwarding.Destination;
        AddBackends(items, forwarding, Lookup.Of(destination, isForOutside: false), node.Family);
        if (forwarding.ForOutside is not null)
        {
            AddBackends(items, forwarding, Lookup.Of(destination, isForOutside: true), node.Family);
        }

        if (forwarding.Kind == DestinationKind.ClusterIP && !destination.Address!.Equals(node.NameServer))
        {
            items.Add(new Element(ServiceChains.ClusterIPs, destination.Address.ToString()));
        }

        if (forwarding.Kind == DestinationKind.LoadBalancer)
        {
            items.Add(new Element(ServiceChains.Balancers, destination.ToString()));
        }

        if (forwarding.Sources is { } sources)
        {
            var firewall = Chain.Shared(
                "firewall", [.. sources.Select(network => $"{node.Family.Keyword} saddr {network} return"), "drop"]);
            items.Add(firewall);
            items.Add(new Element(ServiceChains.Firewalls, destination.ToString(), $"jump {firewall.Name}"));
        }

        return items;
    }

    private static void AddBackends(List<TableItem> items, Forwarding forwarding, Lookup lookup, IPFamily family)
    {
        IReadOnlyList<ServiceBackend> backends = lookup.IsForOutside ? forwarding.ForOutside! : forwarding.Backends;
        string key = forwarding.Destination.ToString();
        if (backends.Count == 0)
        {
            string verdict = forwarding.IsServedElsewhere ? "drop" : $"goto {ServiceChains.Refuse}";
            items.Add(new Element(lookup.Destinations, key, verdict));
            return;
        }

        foreach ((int index, (IPEndPoint address, bool mayBeLocal)) in backends.Index())
        {
            items.Add(new Element(lookup.Backends, $"{key} . {index}", $"{address.Address} . {address.Port}"));
            if (mayBeLocal)
            {
                items.Add(new Element(ServiceChains.Hairpins, $"{address.Address} . {address.Address}"));
            }
        }

        Chain chain = Pick(lookup, backends.Count, family);
        items.Add(chain);
        if (forwarding.AffinitySeconds > 0)
        {
            NamedSet[] clients = [.. backends.Select(backend => ClientsOf(forwarding, backend, family))];
            chain = Chain.Shared("sticky", [
                .. Marking(lookup), .. AffinityRules(forwarding.Destination.Protocol, backends, clients, family),
                $"goto {chain.Name}"]);
            items.AddRange([.. clients, chain]);
        }

        items.Add(new Element(lookup.Destinations, key, $"goto {chain.Name}"));
    }

    private static string[] Marking(Lookup lookup) =>
        lookup.IsForOutside ? [] : [$"jump {ServiceChains.MarkStrangers}"];

    /// <remarks>
    /// The index is kept in the packet's priority: marks belong to VPNs and other plugins, and nft 1.0.6 cannot read
    /// back a map that has the random number itself in its key. A packet that meets a transaction may draw an index
    /// that is gone; it takes the first backend, or is dropped and sent again.
    /// </remarks>
    private static Chain Pick(Lookup lookup, int count, IPFamily family)
    {
        string translate = $"dnat {family.Keyword} to {lookup.KeyOf(family)} . meta priority map @{lookup.Backends}";
        string rules = string.Join('\n', [
            .. Marking(lookup),
            $"meta priority set numgen random mod {count} {translate}",
            $"meta priority set 0 {translate}",
            "drop"]);
        return new Chain($"{lookup.Destinations}-of-{count}", rules) { IsShared = true };
    }

    /// <summary>
    /// The set of a backend's clients, which is the same whichever of the service's addresses and ports leads to the
    /// backend.
    /// </summary>
    private static NamedSet ClientsOf(Forwarding forwarding, ServiceBackend backend, IPFamily family)
    {
        string text =
            $"{forwarding.Owner} {forwarding.Destination.Protocol} {backend.Address} {forwarding.AffinitySeconds}";
        return new NamedSet(ContentNames.Of("clients", text), family.AddressType)
        {
            TimeoutSeconds = forwarding.AffinitySeconds,
        };
    }

    /// <summary>
    /// Session affinity: a known client gets its backend, a new one a random backend. No rule matches if the sets are
    /// full.
    /// </summary>
    private static IEnumerable<string> AffinityRules(
        string protocol, IReadOnlyList<ServiceBackend> backends, NamedSet[] clients, IPFamily family)
    {
        string client = $"{family.Keyword} saddr";
        string Send(int index) => $"update @{clients[index].Name} {{ {client} }} "
            + $"meta l4proto {protocol} dnat to {backends[index].Address}";

        IEnumerable<int> all = Enumerable.Range(0, backends.Count);
        return all.Select(index => $"{client} @{clients[index].Name} {Send(index)}")
            .Concat(all.Select(index => $"numgen random mod {backends.Count - index} == 0 {Send(index)}"));
    }
}
