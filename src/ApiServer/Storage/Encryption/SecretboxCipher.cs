using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// NaCl's secretbox: a random nonce, the tag of Poly1305, the text under XSalsa20 (apiserver,
/// pkg/storage/value/encrypt/secretbox).
/// </summary>
internal sealed class SecretboxCipher(byte[] secret) : IValueCipher
{
    private const int NonceBytes = 24;
    private const int TagBytes = 16;
    private const int TagKeyBytes = 32;
    private const int HeadBytes = NonceBytes + TagBytes;

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        byte[] all = new byte[HeadBytes + plain.Length];
        RandomNumberGenerator.Fill(all.AsSpan(..NonceBytes));
        (XSalsa20Engine stream, Poly1305 tag) = Begin(all.AsSpan(..NonceBytes));
        stream.ProcessBytes(plain.Span, all.AsSpan(HeadBytes));
        tag.BlockUpdate(all.AsSpan(HeadBytes));
        tag.DoFinal(all.AsSpan(NonceBytes..HeadBytes));
        return new(all);
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        ReadOnlySpan<byte> all = stored.Span;
        if (all.Length < HeadBytes)
        {
            return Transformed.Failed(IValueCipher.TooShort);
        }

        (XSalsa20Engine stream, Poly1305 tag) = Begin(all[..NonceBytes]);
        Span<byte> expected = stackalloc byte[TagBytes];
        tag.BlockUpdate(all[HeadBytes..]);
        tag.DoFinal(expected);
        if (!CryptographicOperations.FixedTimeEquals(expected, all[NonceBytes..HeadBytes]))
        {
            // Upstream's words for a wrong tag.
            return Transformed.Failed("output array was not large enough for encryption");
        }

        byte[] plain = new byte[all.Length - HeadBytes];
        stream.ProcessBytes(all[HeadBytes..], plain);
        return new(plain);
    }

    /// <summary>The first bytes of the stream are the key of the tag.</summary>
    private (XSalsa20Engine Stream, Poly1305 Tag) Begin(ReadOnlySpan<byte> nonce)
    {
        var stream = new XSalsa20Engine();
        stream.Init(forEncryption: true, new ParametersWithIV(new KeyParameter(secret), nonce));
        byte[] tagKey = new byte[TagKeyBytes];
        stream.ProcessBytes(tagKey, tagKey);
        var tag = new Poly1305();
        tag.Init(new KeyParameter(tagKey));
        return (stream, tag);
    }
}
