using System.Security.Cryptography;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// AES-GCM under a key for each value, so that a seed never wears out: random bytes come first, from which HKDF derives
/// the key (apiserver, pkg/storage/value/encrypt/aes/aes_extended_nonce.go).
/// </summary>
internal sealed class SeedCipher(byte[] seed) : IValueCipher
{
    /// <summary>The seed's least length, and the length of the random bytes and of the key.</summary>
    public const int Bytes = 32;

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        byte[] info = RandomNumberGenerator.GetBytes(Bytes);
        return new((byte[])[.. info, .. Derive(info).Encrypt(key, plain).Value.Span]);
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored) => stored.Length < Bytes
        ? Transformed.Failed(IValueCipher.TooShort)
        : Derive(stored.Span[..Bytes]).Decrypt(key, stored[Bytes..]);

    private GcmCipher Derive(ReadOnlySpan<byte> info)
    {
        byte[] derived = new byte[Bytes];
        HKDF.Expand(HashAlgorithmName.SHA256, seed, derived, info);
        return new GcmCipher(derived);
    }
}
