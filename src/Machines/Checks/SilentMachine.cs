using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.Machines.Checks;

/// <summary>What a machine that gives no report does with a connection to its port.</summary>
internal sealed record SilentMachine(string Name, IPEndPoint Port, PortBehaviour Behaviour)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>The kernel accepts connections for a process that hangs, so this also waits for a reaction.</summary>
    public static async Task<SilentMachine> ExamineAsync(string name, IPEndPoint port, TimeProvider time)
    {
        using var deadline = new CancellationTokenSource(Timeout, time);
        bool hasConnected = false;
        try
        {
            using Socket socket = await TcpDialer.ConnectAsync(port, deadline.Token);
            hasConnected = true;
            socket.Shutdown(SocketShutdown.Send);
            await socket.ReceiveAsync(new byte[1], deadline.Token);
            return new(name, port, PortBehaviour.Reacts);
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return new(name, port, (hasConnected, exception) switch
            {
                (true, SocketException) => PortBehaviour.Reacts,
                (true, _) => PortBehaviour.Hangs,
                (_, SocketException { SocketErrorCode: SocketError.ConnectionRefused }) => PortBehaviour.Refuses,
                _ => PortBehaviour.Unreachable,
            });
        }
    }
}

/// <summary>A machine's address for which several devices answer.</summary>
/// <param name="Holders">Their hardware addresses.</param>
internal sealed record SharedAddress(string Machine, IPAddress Address, IReadOnlyList<string> Holders);

internal enum PortBehaviour
{
    Unreachable,
    Refuses,
    Hangs,
    Reacts,
}
