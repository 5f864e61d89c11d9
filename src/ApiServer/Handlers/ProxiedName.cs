using System.Net;
using System.Net.Sockets;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// What a request for a proxy names: "pier", "pier:9100" or "https:pier:9100" (apimachinery,
/// pkg/util/net/port_split.go).
/// </summary>
internal sealed record ProxiedName(string Scheme, string Name, string Port)
{
    /// <summary>Null if the text has another form.</summary>
    public static ProxiedName? Parse(string text) => text.Split(':') switch
    {
        [{ Length: > 0 } name] => new("", name, ""),
        [{ Length: > 0 } name, var port] => new("", name, port),
        [("" or "http" or "https") and var scheme, { Length: > 0 } name, var port] => new(scheme, name, port),
        _ => null,
    };

    /// <summary>Null if the port is no valid number.</summary>
    public int? PortOr(int defaultPort) => Port.Length == 0 ? defaultPort
        : ushort.TryParse(Port, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0 ? port
        : null;

    /// <summary>
    /// Write access to a node or a pod's status must not give access to the API server's loopback or link-local
    /// addresses (Go, net: IsGlobalUnicast).
    /// </summary>
    public static bool IsAllowed(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6)
        {
            address = address.MapToIPv4();
        }

        return address.AddressFamily == AddressFamily.InterNetwork
            ? address.GetAddressBytes()
                is not ([0 or 127 or (>= 224 and < 240), ..] or [169, 254, ..] or [255, 255, 255, 255])
            : !(IPAddress.IsLoopback(address) || address.GetAddressBytes().All(static octet => octet == 0)
                || address.IsIPv6LinkLocal || address.IsIPv6Multicast);
    }
}
