using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.Rpc.Certificates;

/// <summary>Reads certificates and keys in PEM.</summary>
public static class CertificatePem
{
    /// <summary>A certificate with its key. Intermediate certificates after it in the file are sent with it.</summary>
    /// <param name="files">The certificates, and the key of the first one; one file can have both.</param>
    /// <exception cref="CryptographicException">The files are invalid, or the key is another certificate's.</exception>
    public static SslStreamCertificateContext ReadPair(IReadOnlyList<byte[]> files)
    {
        string certificates = Encoding.UTF8.GetString(files[0]);
        string key = Encoding.UTF8.GetString(files[^1]);
        var first = X509Certificate2.CreateFromPem(certificates);
        X509Certificate2Collection intermediate = [];
        intermediate.ImportFromPem(certificates);
        intermediate.RemoveAt(0);
        return Ed25519Certificate.IsFor(first)
            ? Ed25519Certificate.Create(first, intermediate, key)
            : SslStreamCertificateContext.Create(ReadOwn(certificates, key), intermediate, offline: true);
    }

    /// <summary>The certificates of CAs.</summary>
    /// <exception cref="CryptographicException">There is none, or one is invalid.</exception>
    public static X509Certificate2Collection ReadAuthorities(IReadOnlyList<byte[]> files)
    {
        X509Certificate2Collection caBundle = [];
        foreach (byte[] file in files)
        {
            caBundle.ImportFromPem(Encoding.UTF8.GetString(file));
        }

        return caBundle.Count > 0 ? caBundle : throw new CryptographicException("there is no certificate in it");
    }

    private static X509Certificate2 ReadOwn(string certificates, string key)
    {
        try
        {
            return TlsKeys.MakeUsable(X509Certificate2.CreateFromPem(certificates, key));
        }
        catch (ArgumentException exception)
        {
            // Only elliptic curve keys throw this; RSA keys throw the documented exception.
            throw new CryptographicException("the key does not belong to the certificate", exception);
        }
    }
}
