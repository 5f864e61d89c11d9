using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base;

namespace Keelson.Client.Connections;

/// <summary>The trusted CAs, client certificate and key of a connection. Each is PEM, or empty for none.</summary>
internal sealed record TlsIdentity(string CABundle, string Certificate, string Key)
{
    /// <exception cref="FormatException">The texts are not a certificate and its key.</exception>
    public static X509Certificate2 ReadCertificate(string certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new FormatException(
                $"expected a client certificate and its RSA or ECDSA key, as PEM: {exception.Message}", exception);
        }
    }

    /// <exception cref="FormatException">A part is not what it should be.</exception>
    public SslClientAuthenticationOptions CreateOptions() => new()
    {
        CertificateChainPolicy = Trust(CABundle.Length > 0 ? ReadAll(CABundle, "certificate authority") : []),
        // Includes the intermediate certificates, which the server needs to build the chain to its CA.
        ClientCertificateContext = Certificate.Length > 0
            ? SslStreamCertificateContext.Create(
                TlsKeys.MakeUsable(ReadCertificate(Certificate, Key)),
                ReadAll(Certificate, "client certificate"),
                offline: true)
            : null,
    };

    private static X509ChainPolicy Trust(X509Certificate2Collection caBundle)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = caBundle.Count > 0 ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System,
            RevocationMode = X509RevocationMode.NoCheck,
            // Or a server could make its client request any URL, by naming it as its certificate's issuer.
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(caBundle);
        return policy;
    }

    private static X509Certificate2Collection ReadAll(string pem, string what)
    {
        X509Certificate2Collection all = [];
        try
        {
            all.ImportFromPem(pem);
        }
        catch (CryptographicException exception)
        {
            throw new FormatException($"the {what} is damaged: {exception.Message}", exception);
        }

        return all.Count > 0 ? all : throw new FormatException($"the {what} has no line -----BEGIN CERTIFICATE-----");
    }
}
