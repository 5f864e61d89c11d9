using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>A TLS server on loopback that plays webhooks, one at each path.</summary>
internal sealed class TestWebhook : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Func<JsonNode, HttpContext, Task>> _paths = new();
    private readonly HttpServer _server;

    private TestWebhook(X509Certificate2 own, X509Certificate2 anchor)
    {
        Bundle = Encoding.ASCII.GetBytes(anchor.ExportCertificatePem());
        SslServerAuthenticationOptions Tls() => new() { ServerCertificate = own };
        _server = new(new HttpServerOptions { Listen = [ListenAddress.Tcp(new(IPAddress.Loopback, 0), Tls)] });
    }

    public byte[] Bundle { get; }

    /// <summary>The path and the body of each call, in order.</summary>
    public ConcurrentQueue<(string Path, JsonNode Review)> Calls { get; } = new();

    public static X509Extension Names()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("hook.default.svc");
        names.AddIpAddress(IPAddress.Loopback);
        return names.Build();
    }

    public static async Task<TestWebhook> StartAsync()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var ca = Authority.Create("hooks", now);
        return await StartAsync(
            ca.Sign(new("CN=hook"), Authority.ServerAuthentication, Names(), now, TimeSpan.FromDays(1)),
            ca.Certificate);
    }

    public static async Task<TestWebhook> StartAsync(X509Certificate2 own, X509Certificate2 anchor)
    {
        var hook = new TestWebhook(own, anchor);
        await hook._server.StartAsync(hook, CancellationToken.None);
        return hook;
    }

    /// <summary>Makes a service whose pods listen on these ports.</summary>
    public static async Task AddServiceAsync(TestApiServer api, string name, params int[] ports)
    {
        await api.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/services", $$"""
            {"metadata":{"name":"{{name}}"},"spec":{"ports":[{"port":443}] } }
            """);
        foreach (int port in ports)
        {
            await api.SendAsync(HttpMethod.Post, "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", $$"""
                {"metadata":{"name":"{{name}}-{{port}}","labels":{"kubernetes.io/service-name":"{{name}}"} },
                 "addressType":"IPv4","ports":[{"port":{{port}} }],"endpoints":[{"addresses":["192.0.2.7"]}]}
                """);
        }
    }

    /// <summary>Plays a webhook, and returns its URL.</summary>
    public string Serve(string path, Func<JsonNode, HttpContext, Task> response)
    {
        _paths[path] = response;
        return $"https://{_server.EndPoints[0]}{path}";
    }

    /// <summary>Whatever address is dialled leads to this server, but port 1 is closed.</summary>
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        if (context.DnsEndPoint.Port == 1)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(_server.EndPoints[0], cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
    }

    async Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context)
    {
        JsonNode review =
            context.Request.Method == "GET" ? new JsonObject() : (await JsonNode.ParseAsync(context.Request.Body))!;
        Calls.Enqueue((context.Request.Path.Value!, review));
        await _paths[context.Request.Path.Value!](review, context);
    }
}
