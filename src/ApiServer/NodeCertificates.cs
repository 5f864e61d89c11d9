using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Access;

/// <summary>The serving certificate of a node, and the CAs that sign the certificates of its callers.</summary>
public sealed class NodeCertificates : IDisposable
{
    /// <summary>Longer than any agent runs: the key is only in memory, so it is gone when the process exits.</summary>
    private const int ValidityYears = 100;

    private readonly Func<SslStreamCertificateContext> _own;
    private readonly Func<X509Certificate2Collection> _cas;
    private readonly TimeProvider _time;

    private NodeCertificates(
        Func<SslStreamCertificateContext> own, Func<X509Certificate2Collection> cas, TimeProvider time)
    {
        _own = own;
        _cas = cas;
        _time = time;
    }

    /// <summary>The API server recognises the node by this, whoever signed the certificate.</summary>
    public string Fingerprint => ServingFingerprint.Of(_own().TargetCertificate);

    /// <param name="certificate">The node's own, as a file in PEM form with or without the key; may be renewed.</param>
    /// <param name="key">The file with its key.</param>
    /// <param name="authorities">The file with the CAs of callers; empty if none is known.</param>
    public static NodeCertificates Load(string certificate, string key, string authorities, TimeProvider time)
    {
        var files = new CertificateFile<SslStreamCertificateContext>([certificate, key], CertificatePem.ReadPair);
        return new NodeCertificates(() => files.Current, Read(authorities), time);
    }

    /// <summary>
    /// For the node in the API server's process. Whoever trusts the API server's certificate trusts the node's.
    /// </summary>
    public static NodeCertificates Of(CertificateFiles files, IPAddress address, TimeProvider time)
    {
        RotatingCertificate own = files.LoadNode(address);
        return new NodeCertificates(() => own.Context, () => files.NodeClients.Trusted, time);
    }

    /// <summary>Makes a certificate for the node that only lasts as long as its agent.</summary>
    /// <param name="authorities">The file with the CAs of callers; empty if none is known.</param>
    public static NodeCertificates Create(string name, IPAddress address, string authorities, TimeProvider time)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        names.AddIpAddress(address);
        DateTimeOffset now = time.GetUtcNow();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(Authority.ServerAuthentication)], critical: false));
        X509Certificate2 own = TlsKeys.MakeUsable(
            request.CreateSelfSigned(now.AddHours(-1), now.AddYears(ValidityYears)));
        var context = SslStreamCertificateContext.Create(own, additionalCertificates: null, offline: true);
        return new NodeCertificates(() => context, Read(authorities), time);
    }

    /// <summary>TLS settings for the node's port. Client certificates are verified after the handshake.</summary>
    public Func<SslServerAuthenticationOptions> Serve() => () => new SslServerAuthenticationOptions
    {
        ServerCertificateContext = _own(),
        ClientCertificateRequired = true,
        CertificateChainPolicy = ChainPolicies.Unverified(),
        RemoteCertificateValidationCallback = static (_, presented, _, _) => presented is null or X509Certificate2,
    };

    /// <summary>The user whose certificate it is; null if no known CA has signed it.</summary>
    public (string Name, IReadOnlyList<string> Groups)? Identify(X509Certificate2 certificate) =>
        _cas().Any(ca => Authority.Of(ca).HasSigned(certificate, Authority.ClientAuthentication, _time.GetUtcNow()))
            ? CertificateSubject.Read(certificate.SubjectName.RawData)
            : null;

    /// <summary>The CAs may be replaced while they are in use, so they are left to the garbage collector.</summary>
    public void Dispose()
    {
    }

    /// <summary>The file is read for each caller, so that a rotation needs no restart.</summary>
    private static Func<X509Certificate2Collection> Read(string path)
    {
        CertificateFile<X509Certificate2Collection>? file = path.Length == 0 ? null : new([path], static contents =>
        {
            X509Certificate2Collection found = [];
            found.ImportFromPem(System.Text.Encoding.UTF8.GetString(contents[0]));
            return found;
        });
        return () => file?.Current ?? [];
    }
}
