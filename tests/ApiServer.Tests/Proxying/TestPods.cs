using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Keelson.ApiServer.Access;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>A server on loopback that stands for all pods: whatever address the proxy dials leads here.</summary>
internal sealed class TestPods : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, string> _dialled = [];
    private HttpServer _server = null!;

    public RequestDelegate Response { get; set; } = static _ => Task.CompletedTask;

    public Task StartAsync(TestApiServer api)
    {
        var any = new IPEndPoint(IPAddress.Loopback, 0);
        var certificates = NodeCertificates.Of(api.Certificates, IPAddress.Loopback, TimeProvider.System);
        _server = new HttpServer(new HttpServerOptions
        {
            Listen = [ListenAddress.Tcp(any), ListenAddress.Tcp(any, certificates.Serve())],
        });
        return _server.StartAsync(this, CancellationToken.None);
    }

    /// <summary>Port 1 is closed, and ports that end in 443 speak TLS.</summary>
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        DnsEndPoint wanted = context.DnsEndPoint;
        if (wanted.Port == 1)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(_server.EndPoints[wanted.Port % 1000 == 443 ? 1 : 0], cancellation);
        _dialled[((IPEndPoint)socket.LocalEndPoint!).Port] = $"{wanted.Host}:{wanted.Port}";
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>The address and port that the proxy meant.</summary>
    public string TargetOf(HttpContext http) => _dialled[http.Connection.RemotePort];

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => Response(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
