namespace Keelson.Network.Rules;

/// <summary>A set or a map. What is in it are <see cref="Element"/>s, unless it has ranges or a timeout.</summary>
/// <param name="Name">Unique in the table.</param>
/// <param name="Type">The keys' type; in a map, a colon and the values' type follow.</param>
internal sealed record NamedSet(string Name, string Type) : TableItem
{
    /// <summary>For a set of networks: all of them, with commas between. They are replaced as a whole.</summary>
    public string? Ranges { get; private init; }

    /// <summary>For a set that packets fill: how long an element stays after the last one.</summary>
    public int TimeoutSeconds { get; init; }

    public string Keyword => Type.Contains(':', StringComparison.Ordinal) ? "map" : "set";

    public override (string Place, string Name) Id => (Keyword, Name);

    public static NamedSet OfNetworks(string name, IPFamily family, IEnumerable<IPNetwork> networks)
    {
        // The kernel rejects overlapping ranges. In this order, a network comes right before those inside it.
        List<IPNetwork> outer = [];
        foreach (IPNetwork network in networks.Where(network => network.BaseAddress.Family == family)
            .OrderBy(
                static network => Convert.ToHexString(network.BaseAddress.GetAddressBytes()), StringComparer.Ordinal)
            .ThenBy(static network => network.PrefixLength))
        {
            if (outer.Count == 0 || !outer[^1].Contains(network.BaseAddress))
            {
                outer.Add(network);
            }
        }

        return new NamedSet(name, family.AddressType) { Ranges = string.Join(", ", outer) };
    }
}
