using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Keelson.Rpc.Tunnels;

namespace Keelson.NodeAgent.Tunnels;

/// <summary>A node's tunnel to one master, and whether it still works.</summary>
/// <param name="master">The master's own address, which names it.</param>
/// <param name="socket">Leads to the master, a load balancer or a proxy.</param>
internal sealed class MasterTunnel(IPEndPoint master, TunnelSession session, Socket socket, bool isProxied)
{
    /// <summary>Load balancers and proxies commonly close a connection that has been idle for 30 to 60 s.</summary>
    private static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan QuickPingPeriod = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan QuickAnswerMax = TimeSpan.FromSeconds(1.5);

    /// <summary>A suspect tunnel is replaced at once, but its streams go on if it recovers within this time.</summary>
    private static readonly TimeSpan UnansweredMax = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan CheckPeriodMin = TimeSpan.FromMilliseconds(100);

    public IPEndPoint Master => master;

    public TunnelSession Session => session;

    /// <summary>Orders the tunnels to one master.</summary>
    public long MadeAt { get; } = Stopwatch.GetTimestamp();

    /// <summary>The address that was dialled; null if a proxy did that.</summary>
    public IPEndPoint? Address { get; } = isProxied ? null : socket.RemoteEndPoint as IPEndPoint;

    /// <summary>Whether the master's own address can be reached from here; null until that has been tried.</summary>
    public bool? IsNear { get; set; }

    /// <summary>The master has been silent for too long, at the last <see cref="Check"/>.</summary>
    public bool IsSuspect { get; private set; }

    /// <summary>Pings if that is due, and returns when to check again.</summary>
    /// <param name="pingsOften">A load balancer's kernel answers probes for a dead master, as a proxy's does.</param>
    public TimeSpan Check(bool pingsOften)
    {
        TimeSpan? kernel = TcpSilence.FindTimeLeft(socket);
        bool isQuick = pingsOften || isProxied || kernel is null;
        TimeSpan left = (isQuick ? QuickPingPeriod : PingPeriod) - session.Silence;
        if (left <= TimeSpan.Zero)
        {
            _ = session.PingAsync();
            left = CheckPeriodMin;
        }

        if (session.PingAge > UnansweredMax)
        {
            session.End("the master does not respond");
        }

        IsSuspect = kernel < TimeSpan.Zero || session.PingAge > (isQuick || IsSuspect ? QuickAnswerMax : AnswerMax);
        return TimeSpan.FromTicks(Math.Max(CheckPeriodMin.Ticks, Math.Min(left.Ticks, (kernel ?? left).Ticks)));
    }
}
