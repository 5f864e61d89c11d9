using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Bench.Scale.Wire;

namespace Keelson.Bench.Scale.Tests;

public sealed class Http2ClientTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>A HEADERS frame that ends the first stream with the status 200.</summary>
    private static readonly byte[] FirstResponse = [0, 0, 1, 1, 5, 0, 0, 0, 1, 0x88];

    /// <summary>A played node does this when it learns of a pod's deletion while it renews its lease.</summary>
    [Test]
    public async Task Send_WhileAResponseIsReported_AndAnotherThreadSends_DoesNotDeadlock()
    {
        using X509Certificate2 certificate = NewCertificate();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var tls = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown),
        };
        var client = new Http2Client([(IPEndPoint)listener.LocalEndpoint], tls, []);
        var first = new Exchange(HttpMethod.Get, "/first") { Progress = _ => SendFromTwoThreads(client) };

        client.Send(first);
        using Socket accepted = await listener.AcceptSocketAsync();
        await using var server = new SslStream(new NetworkStream(accepted));
        await server.AuthenticateAsServerAsync(certificate);
        await server.WriteAsync(FirstResponse);
        await first.Done.WaitAsync(Patience);

        // Not by a using, which would wait for the lock as well.
        client.Dispose();
        Assert.That(first.Code, Is.EqualTo(200));
    }

    private static void SendFromTwoThreads(Http2Client client)
    {
        var other = new Thread(() => client.Send(new(HttpMethod.Get, "/other"))) { IsBackground = true };
        other.Start();
        SpinWait.SpinUntil(() => other.ThreadState.HasFlag(ThreadState.WaitSleepJoin), Patience / 10);
        client.Send(new(HttpMethod.Get, "/own"));
    }

    private static X509Certificate2 NewCertificate()
    {
        using var key = ECDsa.Create();
        return new CertificateRequest("CN=server", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
    }
}
