using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Tests.Authentication;

public sealed class CertificateDownloadTests
{
    [Test]
    public async Task ClientCertificate_ThatNamesItsIssuerByUrl_CausesNoDownload()
    {
        using var issuer = new TcpListener(IPAddress.Loopback, 0);
        issuer.Start();
        await using TestApiServer server = await TestApiServer.StartAsync();
        using X509Certificate2 certificate = CreateCertificate($"http://{issuer.LocalEndpoint}/ca.crt");
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.ClientCertificateContext =
            SslStreamCertificateContext.Create(certificate, null, offline: true);
        handler.SslOptions.CertificateChainPolicy =
            new CertificateTrust([server.Certificates.Servers.Certificate]).CreatePolicy();
        using var client = new HttpClient(handler);

        using HttpResponseMessage response = await client.GetAsync(new Uri(server.Admin.BaseAddress!, "/api"));

        Assert.That((response.StatusCode, issuer.Pending()), Is.EqualTo((HttpStatusCode.Unauthorized, false)));
    }

    private static X509Certificate2 CreateCertificate(string issuerUrl)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var ca = Authority.Create("unknown", now);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=stranger", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [issuerUrl]));
        using X509Certificate2 signed = request.Create(ca.Certificate, now, now.AddHours(1), [1]);
        return signed.CopyWithPrivateKey(key);
    }
}
