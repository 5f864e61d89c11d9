using System.Net;
using Keelson.Dashboard.Following;
using Keelson.Dashboard.Serving;
using Keelson.Dashboard.Verdicts;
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
        var record = new ClusterRecord(new ClusterFacts(options.ServerName, options.Namespace), TimeProvider.System);
        var view = new ClusterView();
        Judgement first = record.Judge();
        view.Show(first.Summary, first.Rows);
        var follower = new ClusterFollower(options.Server, record, view, TimeProvider.System);
        await follower.CheckAsync(CancellationToken.None);
        var dashboard = new DashboardServer(options.Port);
        try
        {
            HttpServer server = dashboard._server;
            dashboard._access.Renewed += () => options.LinkRenewed(dashboard.Link);
            var history = new HistoryReads(new ChangeReads(options.Server), record, options.Undo);
            var api = new ApiReads(options.Server, history);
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
