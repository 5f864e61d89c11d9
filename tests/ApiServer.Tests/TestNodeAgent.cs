using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Access;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests;

/// <summary>The port of a node, which answers as a test says.</summary>
/// <param name="own">Its certificates; null for those of a node in the API server's process.</param>
internal sealed class TestNodeAgent(TestApiServer api, NodeCertificates? own = null)
    : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private readonly HttpServer _server = new(new HttpServerOptions
    {
        Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, 0), AcceptApiServerOnly(api, own))],
    });

    public RequestDelegate Response { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Listens, and registers the node.</summary>
    /// <param name="fingerprint">The certificate that it names; empty for none.</param>
    /// <param name="admin">Null for the server's own.</param>
    public async Task StartAsync(string name, string fingerprint = "", HttpClient? admin = null)
    {
        await _server.StartAsync(this, CancellationToken.None);
        string json = $$"""
            {"metadata":{"name":"{{name}}","annotations":{"{{ServingFingerprint.Annotation}}":"{{fingerprint}}"} },
             "status":{"addresses":[{"type":"InternalIP","address":"127.0.0.1"}],
             "daemonEndpoints":{"kubeletEndpoint":{"Port":{{((IPEndPoint)_server.EndPoints[0]).Port}} } } } }
            """;
        using var node = new StringContent(json, Encoding.UTF8, "application/json");
        using HttpResponseMessage created = await (admin ?? api.Admin).PostAsync("/api/v1/nodes", node);
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => Response(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>The certificate is made now: two nodes would write its files at once in their handshakes.</summary>
    private static Func<SslServerAuthenticationOptions> AcceptApiServerOnly(TestApiServer api, NodeCertificates? own)
    {
        var certificates = NodeCertificates.Of(api.Certificates, IPAddress.Loopback, TimeProvider.System);
        return () =>
        {
            SslServerAuthenticationOptions tls = (own ?? certificates).Serve()();
            tls.RemoteCertificateValidationCallback =
                (_, shown, _, _) => shown is X509Certificate2 one && certificates.Identify(one) is not null;
            return tls;
        };
    }
}
