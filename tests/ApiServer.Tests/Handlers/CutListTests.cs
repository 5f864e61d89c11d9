using System.Net;
using System.Text.Json;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: a truncated list never looks complete, in any format.</summary>
[Category("Long")]
public sealed class CutListTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    /// <summary>More data than client and server buffer.</summary>
    private const int Objects = 24;

    private const int ObjectBytes = 1_000_000;

    [TestCase("1.1", "application/json")]
    [TestCase("2.0", "application/json")]
    [TestCase("1.1", "application/yaml")]
    [TestCase("2.0", "application/vnd.kubernetes.protobuf")]
    public async Task List_WhoseServerEnds_BreaksOffInsteadOfEnding(string version, string type)
    {
        TestApiServer server = await TestApiServer.StartAsync();
        using HttpClient client = server.CreateClient(server.Certificates.LoadAdmin());
        string filling = new('x', ObjectBytes);
        for (int index = 0; index < Objects; index++)
        {
            string value = $$$"""{"metadata":{"name":"c{{{index}}}"},"data":{"a":"{{{filling}}}"}}""";
            (int code, _) = await server.SendAsync(HttpMethod.Post, ConfigMaps, value);
            Assert.That(code, Is.EqualTo(201));
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps) { Version = Version.Parse(version) };
        request.Headers.Accept.ParseAdd(type);
        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        await server.DisposeAsync();

        using var received = new MemoryStream();
        Assert.That(
            async () => await response.Content.CopyToAsync(received), Throws.InstanceOf<HttpRequestException>());
        Assert.That(received.Length, Is.LessThan((long)Objects * ObjectBytes));
        Assert.That(() => JsonDocument.Parse(received.ToArray()).Dispose(), Throws.InstanceOf<JsonException>());
    }
}
