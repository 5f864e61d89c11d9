using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Checks that a certificate and a private key belong together. The messages are those of Go's library, which users
/// know (crypto/tls: X509KeyPair).
/// </summary>
internal static class KeyPairs
{
    private const string Certificate = "CERTIFICATE";
    private const string PrivateKey = "PRIVATE KEY";

    /// <summary>The algorithms that can be checked: RSA and elliptic curves.</summary>
    private static readonly string[] Algorithms = ["1.2.840.113549.1.1.1", "1.2.840.10045.2.1"];

    public static string? Validate(byte[] certificate, byte[] key)
    {
        string certificateText = Encoding.UTF8.GetString(certificate);
        string keyText = Encoding.UTF8.GetString(key);
        return ValidateCertificate(TypesIn(certificateText))
            ?? ValidateKey(TypesIn(keyText))
            ?? ValidatePair(certificateText, keyText);
    }

    private static string? ValidateCertificate(List<string> types) =>
        types.Contains(Certificate) ? null
        : types.Count == 0 ? "tls: failed to find any PEM data in certificate input"
        : types is [var only] && only.EndsWith(PrivateKey, StringComparison.Ordinal)
            ? "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs "
                + "may have been switched"
        : $"tls: failed to find \"{Certificate}\" PEM block in certificate input after skipping PEM blocks of the "
            + $"following types: [{string.Join(' ', types)}]";

    private static string? ValidateKey(List<string> types) =>
        types.Exists(static type => type.EndsWith(PrivateKey, StringComparison.Ordinal)) ? null
        : types.Count == 0 ? "tls: failed to find any PEM data in key input"
        : types is [Certificate] ? "tls: found a certificate rather than a key in the PEM for the private key"
        : $"tls: failed to find PEM block with type ending in \"{PrivateKey}\" in key input after skipping PEM blocks "
            + $"of the following types: [{string.Join(' ', types)}]";

    private static string? ValidatePair(string certificate, string key)
    {
        try
        {
            using var alone = X509Certificate2.CreateFromPem(certificate);
            if (!Algorithms.Contains(alone.GetKeyAlgorithm()))
            {
                return null;
            }
        }
        catch (CryptographicException)
        {
            return "x509: malformed certificate";
        }

        try
        {
            using var pair = X509Certificate2.CreateFromPem(certificate, key);
            return null;
        }
        catch (ArgumentException)
        {
            return "tls: private key does not match public key";
        }
        catch (CryptographicException)
        {
            return "tls: private key type does not match public key type";
        }
    }

    private static List<string> TypesIn(string text)
    {
        List<string> types = [];
        ReadOnlySpan<char> rest = text;
        while (PemEncoding.TryFind(rest, out PemFields fields))
        {
            types.Add(rest[fields.Label].ToString());
            rest = rest[fields.Location.End..];
        }

        return types;
    }
}
