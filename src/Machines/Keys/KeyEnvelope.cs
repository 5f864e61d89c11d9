using System.Security.Cryptography;
using System.Text.Json;

namespace Keelson.Machines.Keys;

/// <summary>
/// Encrypts new keys for one master, so that the revision history and backups do not have them, even for somebody who
/// has the old keys. It is the sender's public P-256 key, and AES-GCM under the SHA-256 of the agreed secret.
/// </summary>
internal static class KeyEnvelope
{
    private const int TagBytes = 16;

    /// <summary>Each key encrypts one message, so the nonce can be fixed.</summary>
    private static readonly byte[] Nonce = new byte[12];

    public static ECDiffieHellman CreateKey() => ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);

    public static byte[] Seal(Dictionary<string, string> keys, byte[] receiver)
    {
        using ECDiffieHellman own = CreateKey();
        using AesGcm cipher = Agree(own, receiver, out _);
        byte[] text = JsonSerializer.SerializeToUtf8Bytes(keys, RotationJson.Default.DictionaryStringString);
        byte[] tag = new byte[TagBytes];
        cipher.Encrypt(Nonce, text, text, tag);
        return [.. own.ExportSubjectPublicKeyInfo(), .. text, .. tag];
    }

    /// <exception cref="CryptographicException">The envelope was sealed for another key.</exception>
    public static Dictionary<string, string> Open(byte[] envelope, ECDiffieHellman own)
    {
        using AesGcm cipher = Agree(own, envelope, out int start);
        byte[] text = envelope[start..^TagBytes];
        cipher.Decrypt(Nonce, text, envelope.AsSpan(^TagBytes), text);
        return JsonSerializer.Deserialize(text, RotationJson.Default.DictionaryStringString)!;
    }

    private static AesGcm Agree(ECDiffieHellman own, byte[] publicKey, out int length)
    {
        using var other = ECDiffieHellman.Create();
        other.ImportSubjectPublicKeyInfo(publicKey, out length);
        return new AesGcm(own.DeriveKeyFromHash(other.PublicKey, HashAlgorithmName.SHA256), TagBytes);
    }
}
