namespace Keelson.Network.Rules;

/// <summary>nft's keywords for an address family.</summary>
internal static class NftKeywords
{
    extension(IPFamily family)
    {
        /// <summary>The family's name in nftables, for its tables and for its header in rules.</summary>
        public string Keyword => family == IPFamily.IPv4 ? "ip" : "ip6";

        public string AddressType => family == IPFamily.IPv4 ? "ipv4_addr" : "ipv6_addr";
    }

    /// <summary>"tcp" for "TCP", which is also the default. An invalid protocol must never reach a rule.</summary>
    public static string? ProtocolOf(string? name) => name switch
    {
        null or "" or "TCP" => "tcp",
        "UDP" => "udp",
        "SCTP" => "sctp",
        _ => null,
    };

    public static bool IsPort(int? number) => number is > 0 and <= ushort.MaxValue;
}
