using System.Net;
using Keelson.Dashboard.Following;
using Keelson.Dashboard.Serving;
using Keelson.Rpc.Server;

namespace Keelson.Dashboard;

/// <summary>Follows a cluster, and serves the page that shows it on loopback.</summary>
internal sealed class DashboardServer : IAsyncDisposable
{
    private const int ConnectionsMax = 256;

    private readonly HttpServer _server;
    private readonly PageAccess _access = new();
    private Task _following = Task.CompletedTask;

    private DashboardServer(int port) => _server = new HttpServer(new HttpServerOptions
    {
        Listen = [ListenAddress.Tcp(new IPEndPoint(IPAddress.Loopback, port))],
        ConnectionsMax = ConnectionsMax,
        IdleTimeout = TimeSpan.FromMinutes(1),
    });

    /// <summary>Admits one browser. Its token is in the fragment, which browsers do not send or pass on.</summary>
    public Uri Link => new($"http://{_server.EndPoints[0]}/#token={_access.Token}");

    /// <exception cref="IOException">The port is in use.</exception>
    /// <exception cref="HttpRequestException">The API server does not respond.</exception>
    /// <exception cref="Client.ApiException">The API server does not accept the user.</exception>
    public static async Task<DashboardServer> StartAsync(DashboardOptions options)
    {
        var view = new ClusterView(new ClusterSummary(options.ServerName, options.Namespace));
        var follower = new ClusterFollower(options.Server, view, TimeProvider.System);
        await follower.CheckAsync(CancellationToken.None);
        var dashboard = new DashboardServer(options.Port);
        try
        {
            HttpServer server = dashboard._server;
            dashboard._access.Renewed += () => options.LinkRenewed(dashboard.Link);
            var api = new ApiReads(options.Server);
            await server.StartAsync(new PageApplication(dashboard._access, view, api, server.Stopping), default);
            dashboard._following = follower.RunAsync(server.Stopping);
            return dashboard;
        }
        catch
        {
            await dashboard.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(TimeSpan.Zero);
        await _following;
        await _server.DisposeAsync();
    }
}
