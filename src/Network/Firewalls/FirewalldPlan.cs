using System.Text.RegularExpressions;
using Keelson.Network.Routes;

namespace Keelson.Network.Firewalls;

/// <summary>
/// Opens a firewalld that lets nobody else write its table. Policies would need a reload, which discards the
/// administrator's runtime settings, so only zones are used: the node's pod ranges are trusted, and the pods' links
/// join the uplink's zone, within which firewalld forwards. What is bound already is read from the table, since each
/// firewall-cmd starts Python, and is left in its zone.
/// </summary>
/// <param name="listing">The output of <c>nft list table</c>.</param>
internal sealed partial class FirewalldPlan(string listing)
{
    private const string Trusted = "trusted";

    /// <summary>
    /// Trusted, because relays and pings come from other nodes' ranges. The devices' own rules admit nothing but
    /// packets to this node's range.
    /// </summary>
    private const string WireGuardLinks = $"{MeshDevices.Prefix}+";

    private static readonly string[] Links =
        [$"{PodAddresses.LinkPrefix}+", .. Enum.GetValues<IPFamily>().Select(Tunnel.NameOf)];

    /// <summary>The zones, by link or source.</summary>
    private readonly ILookup<string, string> _zones = Bindings.Matches(listing).ToLookup(
        static rule => rule.Groups[1].Value.Replace('*', '+'), static rule => rule.Groups[2].Value);

    public bool HasWireGuard { get; init; }

    /// <summary>The zone of the pods' links if it does not forward to them; otherwise null.</summary>
    public string? ClosedZone =>
        listing.Contains($"oifname \"{PodAddresses.LinkPrefix}*\" accept", StringComparison.Ordinal)
            ? null
            : _zones[Links[0]].FirstOrDefault();

    [GeneratedRegex(@"\t(?:iifname|ip6? saddr) ""?([^\s""]+)""? (?:jump|goto) filter_IN_(?!policy_)(\S+)")]
    private static partial Regex Bindings { get; }

    [GeneratedRegex(@"\Atable inet firewalld .*\n\tflags .*owner")]
    private static partial Regex Owned { get; }

    public static bool AppliesTo(string listing) => Owned.IsMatch(listing);

    /// <param name="findUplink">The name of the link that has the node's address.</param>
    /// <returns>The arguments of each call of firewall-cmd.</returns>
    public IEnumerable<string[]> Open(IEnumerable<IPNetwork> ranges, Func<string> findUplink) =>
    [
        .. from range in ranges
           where !_zones.Contains($"{range}")
           select (string[])[$"--zone={Trusted}", $"--add-source={range}"],
        .. from link in Links
           where !_zones.Contains(link)
           select (string[])[.. _zones[findUplink()].Select(zone => $"--zone={zone}"), $"--add-interface={link}"],
        .. HasWireGuard && !_zones.Contains(WireGuardLinks)
            ? [[$"--zone={Trusted}", $"--add-interface={WireGuardLinks}"]]
            : (string[][])[],
    ];

    /// <summary>Undoes <see cref="Open"/>.</summary>
    public IEnumerable<string[]> Close(IEnumerable<IPNetwork> ranges) =>
    [
        .. from range in ranges
           where _zones[$"{range}"].Contains(Trusted)
           select (string[])[$"--zone={Trusted}", $"--remove-source={range}"],
        .. from link in Links.Append(WireGuardLinks)
           from zone in _zones[link]
           select (string[])[$"--zone={zone}", $"--remove-interface={link}"],
    ];
}
