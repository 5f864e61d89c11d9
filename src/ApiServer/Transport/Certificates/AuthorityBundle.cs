using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Transport.Certificates;

/// <summary>
/// The CAs for one purpose. There are several during a rotation: the first signs, and all are trusted.
/// </summary>
internal sealed record AuthorityBundle(Authority Signer, X509Certificate2Collection Trusted)
{
    public string Pem => Trusted.ExportCertificatePems();

    /// <param name="keys">In any order: the two files cannot be replaced together.</param>
    /// <exception cref="CryptographicException">The first certificate is invalid, or has no key.</exception>
    public static AuthorityBundle Load(string certificates, string keys)
    {
        X509Certificate2Collection trusted = [];
        trusted.ImportFromPem(certificates);
        string[] all = Split(keys);
        foreach (string key in all.SkipLast(1))
        {
            try
            {
                return new AuthorityBundle(Authority.Load(certificates, key), trusted);
            }
            catch (Exception exception) when (exception is ArgumentException or CryptographicException)
            {
                // The key belongs to another certificate.
            }
        }

        return new AuthorityBundle(Authority.Load(certificates, all.LastOrDefault(keys)), trusted);
    }

    /// <summary>The PEM blocks of a text.</summary>
    public static string[] Split(string text)
    {
        List<string> blocks = [];
        for (; PemEncoding.TryFind(text, out PemFields found); text = text[found.Location.End..])
        {
            blocks.Add(text[found.Location]);
        }

        return [.. blocks];
    }

    public bool HasSignedClient(X509Certificate2 certificate, DateTimeOffset now) =>
        Trusted.Any(ca => Authority.Of(ca).HasSigned(certificate, Authority.ClientAuthentication, now));

    /// <summary>Whether a CA that no longer signs, or not yet, has issued the certificate.</summary>
    public bool HasOutdated(X509Certificate2 certificate) =>
        certificate.Issuer != Signer.Certificate.Subject && Trusted.Any(ca => ca.Subject == certificate.Issuer);
}
