using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: each client gets its own bytes, whatever the transport, the size and the reader's speed.</summary>
public sealed class ResponseIntegrityTests
{
    private static readonly int[] Sizes = [1, 1023, 1025, 4096, 4097, 65_537, 300_000, 1_100_000, 3_000_000];

    [Test]
    [Category("Long")]
    public async Task Answers_OfManySizesAtOnce_HaveTheirChecksums(
        [Values("1.1", "2.0")] string version, [Values("http", "https")] string scheme)
    {
        using X509Certificate2 certificate = TestCertificates.SelfSigned("localhost");
        var any = new IPEndPoint(IPAddress.Loopback, 0);
        ListenAddress address = scheme == "http"
            ? ListenAddress.Tcp(any)
            : ListenAddress.Tcp(any, () => new SslServerAuthenticationOptions { ServerCertificate = certificate });
        await using TestServer server = await TestServer.StartAsync(
            TestServer.Options with { Listen = [address], Fallback = new RandomResponses() });
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, seen, _, _) => certificate.Equals(seen);
        using var client = new HttpClient(handler)
        {
            BaseAddress = new Uri($"{scheme}://127.0.0.1:{server.Port}"),
            DefaultRequestVersion = Version.Parse(version),
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        await Task.WhenAll(Enumerable.Range(0, 8).Select(reader => Task.Run(async () =>
        {
            foreach (int size in Sizes)
            {
                byte[] found = await ChecksumAsync(client, size + reader, isSlow: reader % 2 == 1);
                Assert.That(found, Is.EqualTo(SHA256.HashData(BytesOf(size + reader))), $"{size + reader} bytes");
            }
        })));
    }

    private static byte[] BytesOf(int size)
    {
        var bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        return bytes;
    }

    private static async Task<byte[]> ChecksumAsync(HttpClient client, int size, bool isSlow)
    {
        await using Stream body = await client.GetStreamAsync(new Uri($"/{size}", UriKind.Relative));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var piece = new byte[16 << 10];
        for (int reads = 0; await body.ReadAsync(piece) is > 0 and var count; reads++)
        {
            hash.AppendData(piece, 0, count);
            if (isSlow && reads % 16 == 0)
            {
                await Task.Delay(1);
            }
        }

        return hash.GetHashAndReset();
    }

    /// <summary>Answers /SIZE in small writes, and flushes after a varying number of them, as a log does.</summary>
    private sealed class RandomResponses : IHttpFallback
    {
        public async Task HandleAsync(HttpContext context)
        {
            byte[] bytes = BytesOf(int.Parse(context.Request.Path.Value.AsSpan(1), provider: null));
            var random = new Random(bytes.Length);
            PipeWriter output = context.Response.BodyWriter;
            for (int sent = 0, count; sent < bytes.Length; sent += count)
            {
                count = Math.Min(bytes.Length - sent, random.Next(1, 2000));
                output.Write(bytes.AsSpan(sent, count));
                if (random.Next(5) == 0)
                {
                    await output.FlushAsync();
                }
            }
        }
    }
}
