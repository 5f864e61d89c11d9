using Keelson.SignalR;
using Keelson.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>One instance of a web application with a hub, on loopback, and the clients that a test connects.</summary>
internal sealed class HubInstance : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly RecordingLoggers _loggers = new();
    private readonly List<HubListener> _listeners = [];
    private bool _isDisposed;

    private HubInstance(IKeelsonStore store, Action<KeelsonBackplaneOptions>? configure, TimeProvider? time)
    {
        Link = new UnreliableStore(store);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(_loggers).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton<IKeelsonStore>(Link).AddSingleton<IUserIdProvider, UserFromQuery>()
            .AddSingleton(time ?? TimeProvider.System);
        builder.Services.AddSignalR().AddMessagePackProtocol().AddKeelsonBackplane(configure);
        _app = builder.Build();
        _app.MapHub<TestHub>("/hub", static options => options.AllowStatefulReconnects = true);
    }

    public UnreliableStore Link { get; }

    public IHubClients Clients => _app.Services.GetRequiredService<IHubContext<TestHub>>().Clients;

    public IGroupManager Groups => _app.Services.GetRequiredService<IHubContext<TestHub>>().Groups;

    public HubLifetimeManager<TestHub> Lifetime => _app.Services.GetRequiredService<HubLifetimeManager<TestHub>>();

    public string Url => $"{_app.Urls.Single()}/hub";

    public string Log => string.Join('\n', _loggers.Lines);

    /// <inheritdoc cref="RecordingLoggers.Logged"/>
    public Action? Logged { get => _loggers.Logged; set => _loggers.Logged = value; }

    public static async Task<HubInstance> StartAsync(
        IKeelsonStore store, Action<KeelsonBackplaneOptions>? configure = null, TimeProvider? time = null)
    {
        var instance = new HubInstance(store, configure, time);
        await instance._app.StartAsync();
        return instance;
    }

    public async Task<HubListener> ConnectAsync(string user = "", bool usesMessagePack = false)
    {
        var listener = new HubListener($"{Url}?user={user}", usesMessagePack);
        _listeners.Add(listener);
        await listener.StartAsync();
        return listener;
    }

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        await Task.WhenAll(_listeners.Select(static listener => listener.DisposeAsync().AsTask()));
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    internal sealed class TestHub : Hub
    {
        public Task Join(string room) => Groups.AddToGroupAsync(Context.ConnectionId, room);
    }

    private sealed class UserFromQuery : IUserIdProvider
    {
        public string? GetUserId(HubConnectionContext connection) => connection.GetHttpContext()!.Request.Query["user"];
    }
}
