using System.Security.Cryptography;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// AES-GCM: a random nonce, the text, the tag. The object's key is authenticated with it, so a value cannot be moved
/// (apiserver, pkg/storage/value/encrypt/aes/aes.go).
/// </summary>
internal sealed class GcmCipher(byte[] secret) : IValueCipher
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const string AuthenticationFailed = "cipher: message authentication failed";

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        byte[] all = new byte[NonceBytes + plain.Length + TagBytes];
        RandomNumberGenerator.Fill(all.AsSpan(..NonceBytes));
        // Threads cannot share an AesGcm.
        using var aes = new AesGcm(secret, TagBytes);
        aes.Encrypt(
            all.AsSpan(..NonceBytes), plain.Span, all.AsSpan(NonceBytes..^TagBytes), all.AsSpan(^TagBytes), key);
        return new(all);
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        ReadOnlySpan<byte> all = stored.Span;
        if (all.Length < NonceBytes + TagBytes)
        {
            return Transformed.Failed(all.Length < NonceBytes ? IValueCipher.TooShort : AuthenticationFailed);
        }

        byte[] plain = new byte[all.Length - NonceBytes - TagBytes];
        using var aes = new AesGcm(secret, TagBytes);
        try
        {
            aes.Decrypt(all[..NonceBytes], all[NonceBytes..^TagBytes], all[^TagBytes..], plain, key);
            return new(plain);
        }
        catch (AuthenticationTagMismatchException)
        {
            return Transformed.Failed(AuthenticationFailed);
        }
    }
}
