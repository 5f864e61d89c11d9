using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Base;

/// <summary>Hands private keys to the system's TLS.</summary>
internal static class TlsKeys
{
    /// <summary>
    /// Schannel, the TLS of Windows, cannot use a key that exists only in this process, as one from PEM does
    /// (dotnet/runtime issue 114640). Loading it as PKCS #12 puts it into the user's key store until the certificate is
    /// collected. Linux and macOS take the key as it is.
    /// </summary>
    public static X509Certificate2 MakeUsable(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        byte[] exported = certificate.Export(X509ContentType.Pkcs12);
        try
        {
            return X509CertificateLoader.LoadPkcs12(exported, password: null);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(exported);
        }
    }
}
