using System.Net;
using System.Net.Sockets;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>
/// Serves a UDP socket on a thread of its own: waking the thread pool costs more than an answer, and a pool that is
/// busy with pods does not delay DNS.
/// </summary>
internal sealed class DatagramListener(Socket socket, Responder responder, DnsCounters counters)
{
    /// <summary>Ends when the socket is closed after the stop.</summary>
    public Task RunAsync(CancellationToken stop) => Task.Factory.StartNew(
        () => Run(stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run(CancellationToken stop)
    {
        byte[] buffer = new byte[Responses.DatagramBytesMax];
        while (!stop.IsCancellationRequested)
        {
            var client = new SocketAddress(socket.AddressFamily);
            if (Receive(buffer, client) is { } length && responder.ReadQuery(buffer.AsSpan(0, length)) is { } query)
            {
                _ = RespondAsync(query, client);
            }
        }
    }

    private int? Receive(byte[] buffer, SocketAddress client)
    {
        try
        {
            return socket.ReceiveFrom(buffer, SocketFlags.None, client);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return null;
        }
    }

    private async Task RespondAsync(DnsMessage query, SocketAddress client) =>
        Send(await responder.RespondAsync(query), Responses.BytesMaxOf(query), client);

    private void Send(DnsMessage response, int bytesMax, SocketAddress client)
    {
        Span<byte> output = stackalloc byte[bytesMax];
        try
        {
            socket.SendTo(output[..DnsWriter.Write(response, output)], SocketFlags.None, client);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            counters.CountDrop();
        }
    }
}
