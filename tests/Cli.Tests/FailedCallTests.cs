using System.Net.Sockets;
using Keelson.Client.Connections;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Proxies;
using Keelson.Machines.Membership;
using Keelson.StoreServer.Options;
using Keelson.Tools.Processes;
using Keelson.Tools.Serving;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Cli.Tests;

/// <summary>Goal: a failed call to another server is reported with its cause, and with no advice for another.</summary>
internal sealed class FailedCallTests
{
    [TestCase("{}", "certificate")]
    [TestCase(null, "EOF|reset|pipe")]
    public async Task Handshake_ThatFails_NamesItsCause(string? body, string cause)
    {
        await using var server = new ScriptedServer { Body = body };
        using var http = new HttpClient(new DialingHandler(new SocketsHttpHandler { UseProxy = false }));

        HttpRequestException failure =
            (await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(server.Url)))!;

        Assert.That(failure.Message, Does.Match(cause).And.Not.Contain("inner exception"));
    }

    [Test]
    public async Task Tool_WithAnUntrustedServer_DoesNotAskWhetherItRuns()
    {
        await using var server = new ScriptedServer();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        HttpRequestException failure =
            (await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(server.Url)))!;

        Assert.That(ToolRunner.DescribeFailedCall(failure), Does.Contain("certificate").And.Not.Contain("running"));
    }

    [Test]
    public async Task Join_WhoseHandshakeFails_DoesNotAskWhetherAMasterListens()
    {
        await using var server = new ScriptedServer { Body = null };
        await Assert.ThatAsync(
            () => JoinConnection.OpenAsync([server.Url.Authority], "hash", "token", TimeProvider.System),
            Throws.TypeOf<IOException>().With.Message.Contains("handshake").And.Message.Not.Contains("listen"));
    }

    [TestCase(SocketError.AddressAlreadyInUse, true)]
    [TestCase(SocketError.ConnectionRefused, false)]
    public void Start_ThatFailsAtASocket_SuggestsAnotherPort_OnlyForItsOwn(SocketError error, bool isSuggested)
    {
        string text = StartFailure.Describe(new IOException("failed", new SocketException((int)error)), "advice");
        Assert.That(text.Contains("advice", StringComparison.Ordinal), Is.EqualTo(isSuggested));
    }

    [Test]
    public async Task GrpcProxy_WithAnUntrustedMember_NamesTheCause()
    {
        await using var member = new ScriptedServer();
        var options = new GrpcProxyOptions
        {
            Serving = new StoreServerOptions { ListenClientUrls = [EndpointUrl.Parse("http://127.0.0.1:0", out _)!] },
            Members = new EtcdChannelOptions { Endpoints = [member.Url] },
            Advertised = "proxy:1",
        };
        await using GrpcProxy proxy = await GrpcProxy.StartAsync(options, NullLogger.Instance);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        using HttpResponseMessage page = await http.GetAsync(new Uri($"http://{proxy.EndPoint}/metrics"));

        Assert.That(await page.Content.ReadAsStringAsync(), Does.Contain("certificate"));
    }
}
