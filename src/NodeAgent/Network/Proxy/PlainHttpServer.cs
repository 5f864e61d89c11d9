using System.Net;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Plain HTTP at one address, for load balancers and monitoring.</summary>
internal sealed class PlainHttpServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private readonly HttpServer _server;
    private readonly RequestDelegate _response;

    private PlainHttpServer(ListenAddress address, RequestDelegate response)
    {
        _server = new HttpServer(new HttpServerOptions { Listen = [address] });
        _response = response;
    }

    /// <exception cref="IOException">The address is in use.</exception>
    public static Task<IAsyncDisposable> StartAsync(IPEndPoint address, RequestDelegate response) =>
        StartAsync(ListenAddress.Tcp(address), response);

    /// <exception cref="IOException">The address is in use.</exception>
    public static async Task<IAsyncDisposable> StartAsync(ListenAddress address, RequestDelegate response)
    {
        var pages = new PlainHttpServer(address, response);
        try
        {
            await pages._server.StartAsync(pages, CancellationToken.None);
            return pages;
        }
        catch
        {
            await pages._server.DisposeAsync();
            throw;
        }
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => _response(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(TimeSpan.Zero);
        await _server.DisposeAsync();
    }
}
