using System.Net;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;

namespace Keelson.ApiServer;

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

    /// <param name="file">The name of its file.</param>
    /// <param name="extraNames">Names and addresses by which others reach it, such as a load balancer's.</param>
    public static RotatingCertificate Load(
        CertificateFiles files, string file, IEnumerable<IPAddress> own, params IReadOnlyList<string> extraNames)
    {
        ILookup<bool, string> byKind = extraNames.ToLookup(static name => IPText.TryParse(name, out _));
        IPAddress[] addresses =
            [IPAddress.Loopback, IPAddress.IPv6Loopback, .. own, .. byKind[true].Select(IPText.Parse)];
        return files.LoadServing(file, Names.Union(byKind[false]), addresses.Distinct());
    }
}
