using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Dashboard.Tests;

/// <summary>The part of a kubelet that serves a container's log.</summary>
internal sealed class LogServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>Of every container that is not followed.</summary>
    private const string LastLines = "starting\nreading the settings\nPORT is no number\n";

    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly X509Certificate2 _certificate;
    private readonly HttpServer _server;

    private LogServer()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _certificate = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.Now.AddHours(-1), DateTimeOffset.Now.AddHours(1));
        _server = new HttpServer(new HttpServerOptions
        {
            Listen = [ListenAddress.Tcp(new(IPAddress.Loopback, 0), () => new() { ServerCertificate = _certificate })],
        });
    }

    public ChannelWriter<string> Lines => _lines.Writer;

    public int Port => ((IPEndPoint)_server.EndPoints[0]).Port;

    public static async Task<LogServer> StartAsync()
    {
        var logs = new LogServer();
        await logs._server.StartAsync(logs, CancellationToken.None);
        return logs;
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        if (!context.Request.Path.StartsWithSegments("/containerLogs", StringComparison.Ordinal))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        if (context.Request.Query["follow"] != "true")
        {
            await context.Response.WriteAsync(LastLines, context.RequestAborted);
            return;
        }

        await foreach (string line in _lines.Reader.ReadAllAsync(context.RequestAborted))
        {
            await context.Response.WriteAsync(line, context.RequestAborted);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _certificate.Dispose();
    }
}
