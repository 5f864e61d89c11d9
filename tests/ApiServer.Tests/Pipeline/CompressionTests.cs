using System.IO.Compression;
using System.Net;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: large responses are compressed if the client is not on the same machine.</summary>
public sealed class CompressionTests
{
    private const int Large = (128 * 1024) + 1;

    [TestCase(Large, "gzip", "10.0.0.1", true)]
    [TestCase(Large, "br;q=1, GZIP;q=0.5", "10.0.0.1", true)]
    [TestCase(Large - 1, "gzip", "10.0.0.1", false)]
    [TestCase(Large, "", "10.0.0.1", false)]
    [TestCase(Large, "gzip;q=0.0", "10.0.0.1", false)]
    [TestCase(Large, "gzip", "127.0.0.1", false)]
    [TestCase(Large, "gzip", "::ffff:127.0.0.1", false)]
    [TestCase(Large, "gzip", "::1", false)]
    [TestCase(Large, "gzip", null, false)]
    public void Pays_Answer_WhenLargeAndFarAndWanted(int length, string accepted, string? client, bool expected) =>
        Assert.That(
            Compression.ShouldCompress(length, accepted, client is null ? null : IPAddress.Parse(client)),
            Is.EqualTo(expected));

    [Test]
    public async Task Send_LargeAnswerToFarClient_IsCompressedAndWhole()
    {
        byte[] content = new byte[Large];
        Array.Fill(content, (byte)'x');
        using var body = new MemoryStream();
        var http = new DefaultHttpContext();
        http.Connection.RemoteIpAddress = IPAddress.Parse("10.0.0.1");
        http.Request.Method = "GET";
        http.Request.Headers.AcceptEncoding = "gzip";
        http.Response.Body = body;
        await new DocumentResponse(content).SendAsync(http, CancellationToken.None);
        await http.Response.BodyWriter.FlushAsync();
        Assert.That(http.Response.Headers.ContentEncoding.ToString(), Is.EqualTo("gzip"));
        Assert.That(body.Length, Is.LessThan(Large / 10));
        body.Position = 0;
        using var plain = new MemoryStream();
        await using var decompressed = new GZipStream(body, CompressionMode.Decompress);
        await decompressed.CopyToAsync(plain);
        Assert.That(plain.ToArray(), Is.EqualTo(content));
    }
}
