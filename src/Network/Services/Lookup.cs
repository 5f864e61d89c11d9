using Keelson.Network.Rules;

namespace Keelson.Network.Services;

/// <summary>
/// A pair of maps that all services share: the first leads from a destination to the chain for its number of
/// backends, which draws an index; the second leads from both to a backend.
/// </summary>
/// <param name="HasAddress">False for ports at all addresses of the node.</param>
/// <param name="IsForOutside">The maps have the backends that see their clients' addresses.</param>
/// <param name="IsLocalOnly">For host ports at one address.</param>
internal sealed record Lookup(bool HasAddress, bool IsForOutside, bool IsLocalOnly = false)
{
    public static IReadOnlyList<Lookup> All { get; } =
    [
        new(true, false), new(false, false), new(true, true), new(false, true),
        new(true, false, IsLocalOnly: true), new(true, true, IsLocalOnly: true),
    ];

    public string Destinations { get; } =
        (IsForOutside ? "outside-" : "") + (IsLocalOnly ? "host-" : "") + (HasAddress ? "addresses" : "ports");

    public string Backends => field ??= $"{Destinations}-backends";

    public static Lookup Of(Destination destination, bool isForOutside) =>
        All.First(lookup => lookup.HasAddress == destination.Address is not null && lookup.IsForOutside == isForOutside
            && lookup.IsLocalOnly == destination.IsLocalOnly);

    public string KeyOf(IPFamily family) =>
        (HasAddress ? $"{family.Keyword} daddr . " : "") + "meta l4proto . th dport";

    public string KeyTypeOf(IPFamily family) =>
        (HasAddress ? $"{family.AddressType} . " : "") + "inet_proto . inet_service";
}
