using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Transport.Certificates;

/// <summary>Verifies the certificates of clients after the handshake.</summary>
/// <param name="authorities">The CAs as they are now. A client's own certificate may be among them, as in Go.</param>
internal sealed class ClientTrust(Func<X509Certificate2Collection> authorities)
{
    private const int IntermediatesMax = 8;

    /// <summary>What clients have sent with their certificates. A connection keeps only the first one.</summary>
    private static readonly ConditionalWeakTable<X509Certificate2, byte[][]> Intermediates = [];

    /// <summary>Changes when what was accepted has to be verified again.</summary>
    public Func<int> Version { get; init; } = static () => 0;

    public X509Certificate2Collection Authorities => authorities();

    public IEnumerable<string> Pems => Authorities.Select(static certificate => certificate.ExportCertificatePem());

    /// <summary>For the handshake, which accepts any certificate or none.</summary>
    public static bool Receive(X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is X509Certificate2 presented && chain?.ChainPolicy.ExtraStore is { Count: > 0 } sent)
        {
            Intermediates.AddOrUpdate(presented, [.. sent.Take(IntermediatesMax).Select(static one => one.RawData)]);
        }

        return certificate is null or X509Certificate2;
    }

    public bool Accepts(X509Certificate2 certificate, DateTimeOffset now)
    {
        var trust = new CertificateTrust(Authorities);
        using var chain = new X509Chain { ChainPolicy = trust.CreatePolicy() };
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(Authority.ClientAuthentication));
        if (Intermediates.TryGetValue(certificate, out byte[][]? sent))
        {
            chain.ChainPolicy.ExtraStore.AddRange(Array.ConvertAll(sent, X509CertificateLoader.LoadCertificate));
        }

        return chain.Build(certificate)
            && (trust.FindFault(certificate, chain, SslPolicyErrors.None) ?? KeyStrength.FindFault(chain)) is null;
    }
}
