using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>
/// A node's idle tunnel to one master (docs/formats/tunnel.md). Keep it in step with MasterTunnel and TcpSilence.
/// </summary>
internal sealed class PlayedTunnel(string node, IPEndPoint master, SslClientAuthenticationOptions tls)
{
    private static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(20);
    private static readonly byte[] Ping = [8, 0, 0, 0, 0, 0, 0, 0];

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Opened => _opened.Task;

    /// <summary>Only a tunnel that has been open before may fail: its master is being restarted then.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await KeepAsync(stop);
            }
            catch (Exception error) when (error is IOException or SocketException && Opened.IsCompleted)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), stop);
            }
        }
    }

    private async Task KeepAsync(CancellationToken stop)
    {
        using Socket socket = new(master.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(master, stop);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 2);
        await using SslStream stream = new(new NetworkStream(socket));
        tls.TargetHost = $"{master.Address}";
        await stream.AuthenticateAsClientAsync(tls, stop);
        string request = $"GET /keelson/tunnel HTTP/1.1\r\nHost: {master}\r\nConnection: Upgrade\r\n"
            + $"Upgrade: keelson-tunnel/1\r\nKeelson-Node: {node}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request), stop);
        byte[] block = new byte[1024];
        string response = Encoding.ASCII.GetString(block, 0, await stream.ReadAsync(block, stop));
        if (!response.StartsWith("HTTP/1.1 101", StringComparison.Ordinal))
        {
            throw new IOException($"expected a tunnel, found \"{response.Split('\r')[0]}\": drop TUNNELS");
        }

        _opened.TrySetResult();
        while (true)
        {
            await Task.Delay(PingPeriod, stop);
            await stream.WriteAsync(Ping, stop);
            await stream.ReadExactlyAsync(block.AsMemory(0, Ping.Length), stop);
        }
    }
}
