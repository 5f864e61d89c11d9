using System.Text.Json.Nodes;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: clients can set a timeout, up to the server's limit.</summary>
public sealed class RequestDeadlineTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    [TestCase("", 60)]
    [TestCase("?timeout=", 60)]
    [TestCase("?timeout=32s", 32)]
    [TestCase("?timeout=1.5s", 1.5)]
    [TestCase("?timeout=1s500ms", 1.5)]
    [TestCase("?timeout=%2B.5m", 30)]
    [TestCase("?timeout=250000us", 0.25)]
    [TestCase("?timeout=2m", 60, Description = "longer than allowed")]
    [TestCase("?timeout=0", 60, Description = "no wish")]
    [TestCase("?timeout=-5s", 60, Description = "no wish")]
    public void Read_GivesTheShorterTime(string query, double seconds)
    {
        StatusError? error = RequestDeadline.Read(Ask(query), TimeSpan.FromMinutes(1), out TimeSpan timeout);
        Assert.That((error, timeout.TotalSeconds), Is.EqualTo(((StatusError?)null, seconds)));
    }

    [TestCase("soon", "invalid duration \"soon\"")]
    [TestCase("-", "invalid duration \"-\"")]
    [TestCase("5", "missing unit in duration \"5\"")]
    [TestCase("1m5", "missing unit in duration \"1m5\"")]
    [TestCase("5days", "unknown unit \"days\" in duration \"5days\"")]
    [TestCase(".s", "invalid duration \".s\"")]
    public void Read_OfNoDuration_SaysSoAsGoDoes(string value, string why)
    {
        StatusError? error = RequestDeadline.Read(Ask($"?timeout={value}"), TimeSpan.FromMinutes(1), out _);
        Assert.That((error?.Code, error?.Message), Is.EqualTo(
            (400, $"invalid timeout specified in the request URL - time: {why}")));
    }

    [Test]
    public async Task Request_WithATimeout_EndsWithIt()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        // Without the timeout the request would wait three seconds for this version.
        (int code, JsonNode status) =
            await server.SendAsync(HttpMethod.Get, $"{Maps}?resourceVersion=1000000&timeout=100ms");
        Assert.That((code, (string?)status["reason"]), Is.EqualTo((504, "Timeout")));
        Assert.That(
            (string?)status["message"], Is.EqualTo("Timeout: request did not complete within the allotted timeout"));
        Assert.That((await server.SendAsync(HttpMethod.Get, $"{Maps}?timeout=30s")).Code, Is.EqualTo(200));
        Assert.That((await server.SendAsync(HttpMethod.Get, $"{Maps}?timeout=30")).Code, Is.EqualTo(400));
    }

    private static HttpRequest Ask(string query)
    {
        var http = new DefaultHttpContext();
        http.Request.QueryString = new QueryString(query);
        return http.Request;
    }
}
