using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Machines.Membership;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Tests;

/// <summary>Goal: a server cannot make its clients request a URL by naming it in its certificate.</summary>
public sealed class IssuerDownloadTests
{
    [Test]
    public Task Join_DownloadsNoIssuer() => AssertNoDownloadAsync(
        static (server, _) => JoinConnection.OpenAsync([server.Authority], "hash", "token", TimeProvider.System));

    [Test]
    public Task EtcdClient_DownloadsNoIssuer() => AssertNoDownloadAsync(static async (server, stop) =>
    {
        using var channel = new EtcdChannel(new() { Endpoints = [server] });
        await new EtcdClient(channel).RangeAsync(new RangeCommand(KeyBounds.Prefix("a"u8.ToArray())), stop);
    });

    private static async Task AssertNoDownloadAsync(Func<Uri, CancellationToken, Task> call)
    {
        using TcpListener issuer = new(IPAddress.Loopback, 0), server = new(IPAddress.Loopback, 0);
        issuer.Start();
        server.Start();
        using var stop = new CancellationTokenSource();
        using X509Certificate2 certificate = CreateCertificate($"http://{issuer.LocalEndpoint}/ca.crt");

        Task calling = call(new Uri($"https://{server.LocalEndpoint}"), stop.Token);
        using (TcpClient client = await server.AcceptTcpClientAsync())
        {
            server.Stop();
            await AwaitVerdictAsync(client, certificate).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await stop.CancelAsync();
        await calling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.That(issuer.Pending(), Is.False);
    }

    /// <summary>A client that has checked the certificate sends a request or closes the connection.</summary>
    private static async Task AwaitVerdictAsync(TcpClient client, X509Certificate2 certificate)
    {
        await using var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
        });
        await stream.ReadExactlyAsync(new byte[1]);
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
