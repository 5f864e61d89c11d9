using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.ApiServer;

/// <summary>
/// Reads the RSA and ECDSA keys of service account tokens. Other PEM blocks, such as the parameters that OpenSSL writes
/// before a key, are skipped (client-go, util/keyutil).
/// </summary>
public static class TokenKeys
{
    /// <summary>The first private key of a file.</summary>
    /// <exception cref="FormatException">It has none.</exception>
    public static AsymmetricAlgorithm ReadPrivate(string path) =>
        Read(path, static label => label.EndsWith("PRIVATE KEY", StringComparison.Ordinal)).FirstOrDefault()
        ?? throw new FormatException($"expected a private RSA or ECDSA key in PEM form in {path}, found none");

    /// <summary>All keys of a file: private ones, public ones and those of certificates.</summary>
    /// <exception cref="FormatException">It has none.</exception>
    internal static List<AsymmetricAlgorithm> ReadAll(string path) =>
        Read(path, static _ => true).ToList() is [_, ..] keys ? keys : throw new FormatException(
            $"expected RSA or ECDSA keys or certificates in PEM form in {path}, found none");

    private static IEnumerable<AsymmetricAlgorithm> Read(string path, Predicate<string> isWanted)
    {
        string left = File.ReadAllText(path);
        for (; PemEncoding.TryFind(left, out PemFields found); left = left[found.Location.End..])
        {
            (string label, string pem) = (left[found.Label], left[found.Location]);
            AsymmetricAlgorithm? key = !isWanted(label) ? null
                : label == "CERTIFICATE" ? KeyOfCertificate(pem)
                : Import(ECDsa.Create(), pem) ?? Import(RSA.Create(), pem);
            if (key is RSA or ECDsa { KeySize: 256 or 384 or 521 })
            {
                yield return key;
            }
        }
    }

    private static AsymmetricAlgorithm? KeyOfCertificate(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return (AsymmetricAlgorithm?)certificate.PublicKey.GetECDsaPublicKey() ?? certificate.GetRSAPublicKey();
    }

    private static AsymmetricAlgorithm? Import(AsymmetricAlgorithm key, string pem)
    {
        try
        {
            key.ImportFromPem(pem);
            return key;
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException)
        {
            key.Dispose();
            return null;
        }
    }
}
