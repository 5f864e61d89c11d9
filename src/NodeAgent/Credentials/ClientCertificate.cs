using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Codec;
using Keelson.Client.Connections;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Credentials;

/// <summary>What a node has to know of its certificate.</summary>
/// <param name="Renewal">When to request the next one.</param>
internal sealed record ClientCertificate(string User, DateTimeOffset End, DateTimeOffset Renewal)
{
    /// <summary>The agent wrote the certificate's file, and may replace it.</summary>
    public bool IsOwn { get; init; }

    /// <summary>The subject of its CA.</summary>
    public string Issuer { get; private init; } = "";

    /// <exception cref="FormatException">The texts are not a certificate and its key.</exception>
    public static ClientCertificate Of(string certificate, string key)
    {
        using X509Certificate2 read = TlsIdentity.ReadCertificate(certificate, key);
        DateTimeOffset start = new(read.NotBefore), end = new(read.NotAfter);
        // At 70 to 90 % of its lifetime, so that nodes that joined together do not renew together (client-go,
        // util/certificate/certificate_manager.go). The hash serves as jitter that is stable across restarts.
        double share = 0.7 + (0.2 * Hash64.Compute(read.RawData) / ulong.MaxValue);
        return new(CertificateSubject.Read(read.SubjectName.RawData).Name, end, start + ((end - start) * share))
        {
            Issuer = read.Issuer,
        };
    }
}
