using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Transport.Certificates;

internal static class ChainPolicies
{
    /// <summary>
    /// For handshakes whose chain is not looked at. .NET builds one all the same, by default from all CAs of the
    /// machine and from downloads at the URLs that the peer's certificate names.
    /// </summary>
    public static X509ChainPolicy Unverified() => new CertificateTrust([]).CreatePolicy();

    /// <summary>Accepts only chains that end at one of these self-signed certificates.</summary>
    public static X509ChainPolicy Rooted(X509Certificate2Collection roots)
    {
        X509ChainPolicy policy = new CertificateTrust(roots).CreatePolicy();
        policy.VerificationFlags = X509VerificationFlags.NoFlag;
        return policy;
    }
}
