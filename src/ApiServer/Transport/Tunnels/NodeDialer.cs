using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>
/// Finds a way to a node or one of its pods: the node's tunnel to this server, its tunnel to another master, or else
/// its address (docs/decisions/0046-reach-nodes-through-their-tunnels.md).
/// </summary>
/// <param name="tls">For other masters; null if this server has no certificate that they would accept.</param>
/// <param name="time">Real time, as for all sockets.</param>
internal sealed class NodeDialer(Func<SslClientAuthenticationOptions>? tls, TimeProvider time) : IDisposable
{
    /// <summary>The head start of one master over the next, and the pause between looks for a new tunnel.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    /// <summary>Just below the callers' time for a connection, whose end would hide why there was no tunnel.</summary>
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(9);

    private readonly CancellationTokenSource _stop = new();
    private volatile Dictionary<IPEndPoint, MasterLink> _masters = [];

    public NodeTunnels Tunnels { get; } = new(time);

    /// <summary>This server's address among the masters; null until it listens.</summary>
    public IPEndPoint? Own { get; private set; }

    /// <param name="live">All API servers of the cluster.</param>
    public void SetServers(IPEndPoint own, IEnumerable<IPEndPoint> live)
    {
        Own = own;
        if (tls is not null)
        {
            // The link to a master that has gone ends by itself, with its streams.
            _masters = live.Where(server => !server.Equals(own)).ToDictionary(
                static server => server,
                server => _masters.GetValueOrDefault(server) ?? new MasterLink(server, tls, time, _stop.Token));
        }
    }

    /// <param name="dial">Connects to the target's address, as for a kubelet, which has no tunnel.</param>
    /// <exception cref="SocketException">There is no way, or nothing listens.</exception>
    public async Task<Stream> OpenAsync(
        TunnelTarget target, Func<CancellationToken, Task<Stream>> dial, CancellationToken cancellation)
    {
        try
        {
            return await OpenTunnelAsync(target, cancellation);
        }
        catch (TunnelRefusedException refusal) when (refusal.Reason is TunnelRefusal.NoTunnel or TunnelRefusal.NotOwn)
        {
            return await DialAsync(target, dial, refusal, cancellation);
        }
        catch (TunnelRefusedException refusal)
        {
            // Callers and their users know the errors of sockets.
            SocketError error =
                refusal.Reason == TunnelRefusal.PortClosed ? SocketError.ConnectionRefused : SocketError.SocketError;
            throw new SocketException((int)error, refusal.Message);
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        Tunnels.Dispose();
    }

    /// <summary>A master that has the node's tunnel knows more than those that have none.</summary>
    private static Exception ChooseRefusal(Exception[] all) =>
        all.MinBy(static each => each is TunnelRefusedException { Reason: TunnelRefusal.NoTunnel })!;

    private async Task<Stream> OpenTunnelAsync(TunnelTarget target, CancellationToken cancellation)
    {
        try
        {
            return await Tunnels.OpenAsync(target, cancellation);
        }
        catch (TunnelRefusedException refusal)
            when (refusal.Reason == TunnelRefusal.NoTunnel && _masters is { Count: > 0 } masters)
        {
            Func<CancellationToken, Task<Stream>> Ask(MasterLink master) => token => master.OpenAsync(target, token);

            return await AttemptRace.RunAsync([.. masters.Values.Select(Ask)], Step, ChooseRefusal, cancellation);
        }
    }

    /// <summary>A hidden node's address leads nowhere, and its tunnel may come back while that is tried.</summary>
    private async Task<Stream> DialAsync(
        TunnelTarget target,
        Func<CancellationToken, Task<Stream>> dial,
        TunnelRefusedException refusal,
        CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(DialTimeout, time);
        using var decided = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        Task<Stream> direct = dial(decided.Token);
        Task<Stream> awaited = AwaitTunnelAsync(target, decided.Token);
        Task<Stream> first = await Task.WhenAny(direct, awaited);
        Task<Stream> other = first == direct ? awaited : direct;
        await decided.CancelAsync();
        // Only the first of the two says what went wrong.
        await other.IgnoreFailure();
        if (other.IsCompletedSuccessfully)
        {
            await (await other).DisposeAsync();
        }

        try
        {
            return await first;
        }
        catch (SocketException failure) when (failure.SocketErrorCode != SocketError.ConnectionRefused)
        {
            throw new SocketException((int)failure.SocketErrorCode, $"{refusal.Message}; {failure.Message}");
        }
        catch (OperationCanceledException)
        {
            // .NET knows its own timeout only by the token.
            cancellation.ThrowIfCancellationRequested();
            throw new SocketException((int)SocketError.TimedOut, $"{refusal.Message}; dial tcp: i/o timeout");
        }
    }

    private async Task<Stream> AwaitTunnelAsync(TunnelTarget target, CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(Step, time, cancellation);
            try
            {
                return await OpenTunnelAsync(target, cancellation);
            }
            catch (TunnelRefusedException)
            {
                // The direct attempt goes on, and gives the error.
            }
        }
    }
}
