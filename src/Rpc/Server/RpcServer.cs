using System.Net;

namespace Keelson.Rpc.Server;

/// <summary>A server for gRPC and plain HTTP on the same ports.</summary>
public sealed class RpcServer : IAsyncDisposable
{
    private readonly HttpServer _server;
    private readonly RpcApplication _application;

    public RpcServer(RpcServerOptions options, Router router)
    {
        router.Freeze();
        _server = new HttpServer(options);
        _application = new RpcApplication(options, router, _server.Running);
    }

    /// <inheritdoc cref="HttpServer.Stopping"/>
    public CancellationToken Stopping => _server.Stopping;

    /// <inheritdoc cref="HttpServer.EndPoints"/>
    public IReadOnlyList<EndPoint> EndPoints => _server.EndPoints;

    /// <exception cref="IOException">An address is in use.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) =>
        _server.StartAsync(_application, cancellationToken);

    /// <inheritdoc cref="HttpServer.StopAsync"/>
    public Task StopAsync(TimeSpan drain) => _server.StopAsync(drain);

    public ValueTask DisposeAsync() => _server.DisposeAsync();
}
