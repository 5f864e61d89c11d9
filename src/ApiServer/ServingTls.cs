using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer;

/// <summary>Loads the server's certificate for handshakes.</summary>
internal static class ServingTls
{
    public const string Subject = "CN=keelson-apiserver";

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
        (IEnumerable<string> names, IEnumerable<IPAddress> addresses) = Complete(own, extraNames);
        return files.LoadServing(file, names, addresses);
    }

    /// <summary>
    /// Writes a certificate, followed by a CA that signs nothing else, so that clients can trust the file (client-go,
    /// util/cert: GenerateSelfSignedCertKey).
    /// </summary>
    public static void WriteSelfSigned(
        (string Certificate, string Key) files, IEnumerable<IPAddress> own, IReadOnlyList<string> extraNames)
    {
        (IEnumerable<string> names, IEnumerable<IPAddress> addresses) = Complete(own, extraNames);
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using var ca = Authority.Create("keelson-serving-ca", now);
        using X509Certificate2 signed = ca.Sign(
            new(Subject), Authority.ServerAuthentication, Encode(names, addresses), now, CertificateFiles.Validity);
        PrivateFiles.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(files.Key))!);
        PrivateFiles.Write(
            files.Certificate, $"{signed.ExportCertificatePem()}\n{ca.Certificate.ExportCertificatePem()}\n");
        PrivateFiles.Write(files.Key, signed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    public static X509Extension Encode(IEnumerable<string> names, IEnumerable<IPAddress> addresses)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (string name in names)
        {
            builder.AddDnsName(name);
        }

        foreach (IPAddress address in addresses)
        {
            builder.AddIpAddress(address);
        }

        return builder.Build();
    }

    private static (IEnumerable<string> Names, IEnumerable<IPAddress> Addresses) Complete(
        IEnumerable<IPAddress> own, IReadOnlyList<string> extraNames)
    {
        ILookup<bool, string> byKind = extraNames.ToLookup(static name => IPText.TryParse(name, out _));
        IPAddress[] addresses =
            [IPAddress.Loopback, IPAddress.IPv6Loopback, .. own, .. byKind[true].Select(IPText.Parse)];
        return (Names.Union(byKind[false]), addresses.Distinct());
    }
}
