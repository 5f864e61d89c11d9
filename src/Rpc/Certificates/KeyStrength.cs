using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// Rejects keys that are weak enough to break. OpenSSL itself rejects them only when it also verifies the chain.
/// </summary>
public static class KeyStrength
{
    /// <summary>NIST SP 800-57, part 1: the smallest size with 112 bits of security.</summary>
    private const int RsaBitsMin = 2048;

    /// <summary>Which certificate of a chain has a weak key, and why; null if none has.</summary>
    public static string? FindFault(X509Chain chain)
    {
        foreach (X509ChainElement element in chain.ChainElements)
        {
            using RSA? key = element.Certificate.GetRSAPublicKey();
            if (key?.KeySize < RsaBitsMin)
            {
                return $"certificate of {element.Certificate.Subject}: its RSA key has {key.KeySize} bits and needs "
                    + $"{RsaBitsMin}";
            }
        }

        return null;
    }
}
