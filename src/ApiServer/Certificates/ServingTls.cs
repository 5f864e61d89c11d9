using System.Net;
using System.Net.Security;

namespace Keelson.ApiServer.Certificates;

/// <summary>Loads the server's certificate for handshakes.</summary>
internal static class ServingTls
{
    /// <summary>The names by which pods and people reach an API server.</summary>
    private static readonly string[] Names =
    [
        "localhost",
        "kubernetes",
        "kubernetes.default",
        "kubernetes.default.svc",
        "kubernetes.default.svc.cluster.local",
    ];

    /// <param name="files">The certificates.</param>
    /// <param name="file">The name under which it is kept.</param>
    /// <param name="own">The server's addresses.</param>
    public static SslStreamCertificateContext Load(CertificateFiles files, string file, IEnumerable<IPAddress> own)
    {
        IPAddress[] addresses = [IPAddress.Loopback, IPAddress.IPv6Loopback, .. own];
        return SslStreamCertificateContext.Create(
            files.LoadServing(file, Names, addresses.Distinct()), additionalCertificates: null, offline: true);
    }
}
