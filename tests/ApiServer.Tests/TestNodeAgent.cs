using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Access;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests;

/// <summary>The port of a node, which answers as a test says.</summary>
internal sealed class TestNodeAgent(TestApiServer api) : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private readonly HttpServer _server = new(new HttpServerOptions
    {
        Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0), AcceptApiServerOnly(api))],
    });

    public RequestDelegate Answer { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Listens, and registers the node.</summary>
    public async Task StartAsync(string name)
    {
        await _server.StartAsync(this, CancellationToken.None);
        await api.SendAsync(HttpMethod.Post, "/api/v1/nodes", $$"""
            {"metadata":{"name":"{{name}}"},"status":{"addresses":[{"type":"InternalIP","address":"127.0.0.1"}],
             "daemonEndpoints":{"kubeletEndpoint":{"Port":{{((IPEndPoint)_server.EndPoints[0]).Port}} } } } }
            """);
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => Answer(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>The certificate is made now: two nodes would write its files at once in their handshakes.</summary>
    private static Func<SslServerAuthenticationOptions> AcceptApiServerOnly(TestApiServer api)
    {
        var certificates = NodeCertificates.Of(api.Certificates, IPAddress.Loopback, TimeProvider.System);
        return () =>
        {
            SslServerAuthenticationOptions tls = certificates.Serve()();
            tls.RemoteCertificateValidationCallback =
                (_, shown, _, _) => shown is X509Certificate2 one && certificates.Identify(one) is not null;
            return tls;
        };
    }
}
