using Keelson.Base.Codec;

namespace Keelson.Network.WireGuard;

/// <summary>What <c>wg show DEVICE dump</c> prints (wg(8)), without the private key.</summary>
/// <param name="Key">The device's public key; null if it has none yet.</param>
internal sealed record DeviceListing(string? Key, int Port, IReadOnlyDictionary<string, DevicePeer> Peers)
{
    /// <exception cref="IOException">The text is something else. The message has none of it.</exception>
    public static DeviceListing Parse(string dump)
    {
        string[][] lines =
            [.. dump.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split('\t'))];
        if (lines is not [[_, var key, var port, ..], .. var peers] || peers.Any(static fields => fields.Length < 8))
        {
            throw new IOException("expected a device and its peers from `wg show`, found other lines");
        }

        return new DeviceListing(
            PublishedKeys.IsKey(key) ? key : null,
            (int)NumberOf(port),
            peers.Select(PeerOf).ToDictionary(static peer => peer.Key));
    }

    private static DevicePeer PeerOf(string[] fields) => new(
        fields[0],
        IPText.TryParseEndPoint(fields[2], out IPEndPoint? endpoint) ? endpoint : null,
        [.. Addresses.ParseNetworks(fields[3].Split(','))])
    {
        HasHandshake = NumberOf(fields[4]) != 0,
        ReceivedBytes = NumberOf(fields[5]),
        HasKeepalive = NumberOf(fields[7]) != 0,
    };

    /// <summary>Zero for "off".</summary>
    private static long NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
