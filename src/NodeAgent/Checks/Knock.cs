using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.NodeAgent.Checks;

/// <summary>What came of beginning a TCP connection, and resetting it before the server's program gets it.</summary>
/// <param name="Text">Why it was not accepted; empty if it was.</param>
internal sealed record Knock(SocketError Code, string Text)
{
    /// <summary>Long enough for one lost packet.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(2);

    public bool IsAccepted => Code == SocketError.Success;

    /// <summary>A refusal too shows that packets pass both ways.</summary>
    public bool IsAnswered => Code is SocketError.Success or SocketError.ConnectionRefused;

    /// <param name="socket">A new one, of which this disposes.</param>
    /// <param name="timeout">Its expiry is a result, and no exception.</param>
    /// <param name="source">Null lets the system choose.</param>
    public static async Task<Knock> AtAsync(
        Socket socket, IPEndPoint target, IPAddress? source, CancellationToken timeout)
    {
        using Socket owned = socket;
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            if (OperatingSystem.IsLinux())
            {
                // Without TCP_QUICKACK (tcp(7)), the kernel holds back the packet that completes the handshake.
                const int Tcp = 6, QuickAck = 12;
                socket.SetRawSocketOption(Tcp, QuickAck, new byte[sizeof(int)]);
            }

            await TcpDialer.ConnectAsync(socket, target, source, timeout);
            return new Knock(SocketError.Success, "");
        }
        catch (SocketException exception)
        {
            return new Knock(exception.SocketErrorCode, exception.Message);
        }
        catch (OperationCanceledException)
        {
            return new Knock(SocketError.TimedOut, "no response");
        }
    }

    /// <summary>From the machine's own network.</summary>
    public static async Task<Knock> AtAsync(
        IPEndPoint target, TimeSpan timeout, TimeProvider time, IPAddress? source = null)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        return await AtAsync(TcpDialer.CreateSocket(target), target, source, deadline.Token);
    }
}
