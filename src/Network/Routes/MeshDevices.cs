using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Network.Routes;

/// <summary>
/// The names of a node's two WireGuard devices. The direct one talks to other machines. The relayed one sends its
/// datagrams through the direct one, so a pair can go on trying the direct way while it uses a relay.
/// </summary>
internal sealed record MeshDevices(string Direct, string Relayed)
{
    /// <summary>Not WireGuard's usual 51820, which the machine's owner may use.</summary>
    public const int DirectPort = 8473;

    /// <summary>Reached only through the direct device.</summary>
    public const int RelayedPort = 8474;

    public const string Prefix = "wgkeel";
    public const string DirectPrefix = Prefix + "d";

    private const int HashLength = 8;

    /// <summary>
    /// All network namespaces share the folder in which wireguard-go names a socket after its device (wireguard-go,
    /// ipc/uapi_unix.go). So each node of a machine needs other names.
    /// </summary>
    public static MeshDevices Of(string nodeName, string directory)
    {
        string hash = Hash64.Compute(Encoding.UTF8.GetBytes($"{nodeName} {directory}"))
            .ToString("x16", CultureInfo.InvariantCulture)[..HashLength];
        return new MeshDevices(DirectPrefix + hash, $"{Prefix}r{hash}");
    }

    public static bool IsName(string name) => name.Length == DirectPrefix.Length + HashLength
        && name.StartsWith(Prefix, StringComparison.Ordinal) && name[Prefix.Length] is 'd' or 'r'
        && name[DirectPrefix.Length..].All(char.IsAsciiHexDigitLower);

    /// <summary>The bytes of the outer IP and UDP headers, and of WireGuard's header and tag.</summary>
    public static int OverheadOf(IPFamily family) => family == IPFamily.IPv4 ? 60 : 80;

    /// <summary>
    /// Leaves room for both devices, and for IPv6 between machines, as any peer may turn up there. WireGuard pads
    /// packets to a multiple of 16 bytes (wireguard.com/protocol).
    /// </summary>
    /// <param name="inner">The family of the node's first pod range.</param>
    public static int PodMtuOf(int linkMtu, IPFamily inner) =>
        (linkMtu - OverheadOf(IPFamily.IPv6) - OverheadOf(inner)) / 16 * 16;
}
