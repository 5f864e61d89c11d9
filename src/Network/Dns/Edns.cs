namespace Keelson.Network.Dns;

/// <summary>The extensions of RFC 6891. Their options concern one hop, and are neither read nor passed on.</summary>
/// <param name="DatagramBytesMax">The longest message that the sender takes over UDP.</param>
/// <param name="WantsSignatures">The bit "DNSSEC OK".</param>
/// <param name="Version">Only 0 is defined.</param>
internal sealed record Edns(ushort DatagramBytesMax, bool WantsSignatures, byte Version = 0)
{
    public const uint WantsSignaturesBit = 0x8000;
}
