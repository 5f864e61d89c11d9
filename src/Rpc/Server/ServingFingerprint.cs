using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Server;

/// <summary>
/// How the API server recognises a node whose certificate no shared CA has signed: the node writes the hash of
/// its certificate into its own object.
/// </summary>
public static class ServingFingerprint
{
    /// <summary>An annotation of the node.</summary>
    public const string Annotation = "keelson/serving-certificate-sha256";

    /// <summary>The hash as two DNS labels, so that it can serve as the host name that TLS checks.</summary>
    public static string Of(X509Certificate certificate)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(certificate.GetRawCertData()));
        return $"{hash[..(hash.Length / 2)]}.{hash[(hash.Length / 2)..]}";
    }
}
