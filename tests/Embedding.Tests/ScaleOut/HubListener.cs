using System.Collections.Concurrent;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Http.Connections.Client;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Microsoft's client, which notes the texts that it hears, and reconnects when it may.</summary>
internal sealed class HubListener : IAsyncDisposable
{
    private ClientWebSocket? _socket;
    private int _reconnects;

    /// <param name="resumes">Whether it uses stateful reconnect.</param>
    public HubListener(string url, bool usesMessagePack = false, bool resumes = false)
    {
        IHubConnectionBuilder builder = new HubConnectionBuilder().WithAutomaticReconnect()
            .WithUrl(url, HttpTransportType.WebSockets, options =>
            {
                options.UseStatefulReconnect = resumes;
                options.WebSocketFactory = OpenAsync;
            });
        Connection = (usesMessagePack ? builder.AddMessagePackProtocol() : builder).Build();
        Connection.On<string>("Hear", Heard.Enqueue);
        Connection.Reconnected += _ => Task.FromResult(Interlocked.Increment(ref _reconnects));
    }

    public HubConnection Connection { get; }

    public string Id => Connection.ConnectionId!;

    public ConcurrentQueue<string> Heard { get; } = [];

    /// <summary>How often it has got a new connection.</summary>
    public int Reconnects => Volatile.Read(ref _reconnects);

    /// <summary>The client has its handshake before the hub has the connection, so this waits for a call too.</summary>
    public async Task StartAsync()
    {
        await Connection.StartAsync();
        await JoinAsync("lobby");
    }

    public Task JoinAsync(string room) => Connection.InvokeAsync("Join", room).WaitAsync(Patience.Limit);

    /// <summary>Waits for a text, and returns all that came before it.</summary>
    public async Task<string[]> HearUntilAsync(string last)
    {
        await Patience.UntilAsync(() => Heard.Contains(last));
        return [.. Heard.TakeWhile(text => text != last)];
    }

    public void BreakSocket() => _socket!.Abort();

    public ValueTask DisposeAsync() => Connection.DisposeAsync();

    private async ValueTask<WebSocket> OpenAsync(WebSocketConnectionContext context, CancellationToken cancellation)
    {
        _socket = new ClientWebSocket { Options = { Proxy = null } };
        await _socket.ConnectAsync(context.Uri, cancellation);
        return _socket;
    }
}
