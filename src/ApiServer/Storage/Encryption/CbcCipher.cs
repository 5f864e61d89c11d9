using System.Security.Cryptography;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// AES-CBC: a random first block, then the text with PKCS #7 padding. Nothing is authenticated (apiserver,
/// pkg/storage/value/encrypt/aes/aes.go).
/// </summary>
internal sealed class CbcCipher(byte[] secret) : IValueCipher
{
    private const int BlockBytes = 16;

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        using Aes aes = Create();
        byte[] all = new byte[BlockBytes + aes.GetCiphertextLengthCbc(plain.Length)];
        RandomNumberGenerator.Fill(all.AsSpan(..BlockBytes));
        aes.EncryptCbc(plain.Span, all.AsSpan(..BlockBytes), all.AsSpan(BlockBytes));
        return new(all);
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        if (stored.Length <= BlockBytes || stored.Length % BlockBytes != 0)
        {
            return Transformed.Failed(stored.Length <= BlockBytes
                ? IValueCipher.TooShort
                : "the stored data is not a multiple of the block size");
        }

        using Aes aes = Create();
        try
        {
            return new(aes.DecryptCbc(stored.Span[BlockBytes..], stored.Span[..BlockBytes]));
        }
        catch (CryptographicException)
        {
            return Transformed.Failed("invalid padding on input");
        }
    }

    private Aes Create()
    {
        var aes = Aes.Create();
        aes.Key = secret;
        return aes;
    }
}
