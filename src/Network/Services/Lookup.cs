using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// A pair of maps that all services share: the first leads from a destination to the chain for its number of
/// backends, which draws an index; the second leads from both to a backend.
/// </summary>
/// <param name="HasAddress">False for ports at all addresses of the node.</param>
/// <param name="IsForOutside">It has the backends that see their clients' addresses.</param>
internal sealed record Lookup(bool HasAddress, bool IsForOutside)
{
    public static IReadOnlyList<Lookup> All { get; } =
        [new(true, false), new(false, false), new(true, true), new(false, true)];

    public string Destinations { get; } = (IsForOutside ? "outside-" : "") + (HasAddress ? "addresses" : "ports");

    public string Backends => field ??= $"{Destinations}-backends";

    public static Lookup Of(Destination destination, bool isForOutside) =>
        All.First(one => one.HasAddress == destination.Address is not null && one.IsForOutside == isForOutside);

    public string KeyOf(IPFamily family) =>
        (HasAddress ? $"{family.Keyword} daddr . " : "") + "meta l4proto . th dport";

    public string KeyTypeOf(IPFamily family) =>
        (HasAddress ? $"{family.AddressType} . " : "") + "inet_proto . inet_service";
}
