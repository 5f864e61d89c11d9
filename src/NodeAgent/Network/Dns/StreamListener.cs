using System.Net.Sockets;
using Keelson.Base;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>
/// Serves TCP sockets. At the limit of connections the one that was idle longest is closed, so that a client that holds
/// many keeps nobody out.
/// </summary>
internal sealed class StreamListener(Responder responder, DnsCounters counters, DnsServerOptions options)
{
    private readonly Lock _lock = new();
    private readonly HashSet<StreamConnection> _open = [];

    /// <summary>Ends after the stop, when its connections have.</summary>
    public async Task RunAsync(Socket listener, CancellationToken stop)
    {
        List<Task> running = [];
        while (!stop.IsCancellationRequested)
        {
            try
            {
                Socket accepted = await listener.AcceptAsync(stop);
                running.RemoveAll(static task => task.IsCompleted);
                running.Add(ServeAsync(accepted, stop));
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                // The process may be out of descriptors.
                await Task.WhenAny(Task.Delay(RetryDelays.AfterFailedAccept, options.Time, stop));
            }
        }

        await Task.WhenAll(running);
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        using var connection = new StreamConnection(socket, responder, options);
        await using CancellationTokenRegistration closing = stop.Register(connection.Close);
        Admit(connection)?.Close();

        // A client that never pauses must not hold up the loop that accepts.
        await Task.Yield();
        await connection.RunAsync();
        lock (_lock)
        {
            _open.Remove(connection);
        }
    }

    /// <returns>The connection that must make room, if any.</returns>
    private StreamConnection? Admit(StreamConnection connection)
    {
        lock (_lock)
        {
            StreamConnection? idlest =
                _open.Count >= options.Limits.ConnectionsMax
                    ? _open.MinBy(static connection => connection.ActiveAt)
                    : null;
            if (idlest is not null)
            {
                _open.Remove(idlest);
                counters.CountDrop();
            }

            _open.Add(connection);
            return idlest;
        }
    }
}
