using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.WireGuard;

/// <summary>A node's public keys, as its annotation has them (docs/formats/wireguard.md).</summary>
/// <param name="Direct">The key of the device that talks to other machines.</param>
/// <param name="Relayed">
/// The key of the device that talks through relays. With one key for both, a relay could replay a handshake to the
/// direct device, which would then take the relay's address for the peer's.
/// </param>
/// <param name="Rotation">The rotation for which the keys were made; empty for the first ones.</param>
internal sealed record PublishedKeys(string Direct, string Relayed, string Rotation)
{
    private const int KeyBytes = 32;
    private const int RotationLengthMax = 32;

    /// <summary>Null if the node has published none, or something else.</summary>
    public static PublishedKeys? Of(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(WellKnown.WireGuardKeysAnnotation)?.Split(' ')
            is [var direct, var relayed, .. var rest] && IsKey(direct) && IsKey(relayed)
            ? new PublishedKeys(direct, relayed, rest.FirstOrDefault(""))
            : null;

    /// <summary>The rotation that the node is asked to follow; null if there is none.</summary>
    public static string? WantedRotationOf(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(WellKnown.WireGuardRotationAnnotation)
            is { Length: > 0 and <= RotationLengthMax } id && id.All(char.IsAsciiLetterOrDigit)
            ? id
            : null;

    /// <summary>Only one spelling counts: <c>wg</c> would refuse another, and with it all other peers.</summary>
    public static bool IsKey(string text)
    {
        Span<byte> bytes = stackalloc byte[KeyBytes];
        return Convert.TryFromBase64String(text, bytes, out _) && Convert.ToBase64String(bytes) == text;
    }

    public override string ToString() => $"{Direct} {Relayed} {Rotation}".TrimEnd();
}
