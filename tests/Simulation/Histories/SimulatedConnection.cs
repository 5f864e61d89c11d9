using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Simulation.Cluster;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.Simulation.Histories;

/// <summary>Carries messages to one peer, and connects again with the timing of a real connection.</summary>
internal sealed class SimulatedConnection(SimulatedLinks links, PeerOptions own, IPeerEvents events) : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private (SimulatedListener Listener, Queue<byte[]> InFlight, long Since)? _session;
    private bool _isDown;
    private bool _hasEnded;

    public required Peer Peer { get; set; }

    public TimeSpan? Connected => _session is { } session ? own.Time.GetElapsedTime(session.Since) : null;

    public void Begin()
    {
        CancellationToken stopping = _stopping.Token;
        links.Process.Post(() => links.Stage.Watch(links.Machine, RunAsync(stopping)));
    }

    public void Send(MemberMessage message)
    {
        if (_session is not var (listener, inFlight, _) || !links.Reaches(listener.Machine))
        {
            return;
        }

        // Delays differ, and the queue keeps the order.
        inFlight.Enqueue(MemberMessage.Format.Encode(message));
        links.Carry(listener, listener.Process, () =>
        {
            if (listener.IsOpen && inFlight.TryDequeue(out byte[]? bytes))
            {
                links.Stage.World.Trace.Fold(bytes);
                Deliver(listener, MemberMessage.Format.Decode(bytes));
            }
        });
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private static void Deliver(SimulatedListener listener, MemberMessage message)
    {
        try
        {
            if (message.Consensus is { } consensus)
            {
                listener.Events.Received(consensus);
            }
            else
            {
                listener.Events.Received(message.State!);
            }
        }
        catch (Exception) when (listener.Machine.Volume.Disk.IsDead)
        {
            // The receiver is losing power.
        }
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        var backoff = new ReconnectBackoff(own);
        TimeSpan delay = TimeSpan.Zero;
        for (int attempt = 0; !stopping.IsCancellationRequested; attempt++)
        {
            long started = own.Time.GetTimestamp();
            Exception? reason = null;
            try
            {
                PeerHello hello = PeerHandshake.Greet(own, PeerLane.Urgent, Peer.Id);
                EndpointUrl url = Peer.Urls[attempt % Peer.Urls.Count];
                await HoldAsync(await links.DialAsync(own, hello, url, stopping), stopping);
            }
            catch (Exception exception) when (exception is PeerUnreachableException or OperationCanceledException)
            {
                reason = exception.InnerException;
            }

            if (!stopping.IsCancellationRequested)
            {
                Report(reason);
            }

            bool hasLasted = own.Time.GetElapsedTime(started) > own.RetryMax + own.ConnectTimeout;
            bool isRefused = reason is PeerRefusedException { Response.Refusal: not PeerRefusal.Starting };
            delay = backoff.Next(hasLasted ? TimeSpan.Zero : delay, isRefused);
            await Task.Delay(delay, own.Time, stopping).IgnoreCancellation();
        }
    }

    /// <summary>Returns when the other side has closed the connection, or has been silent for too long.</summary>
    private async Task HoldAsync(SimulatedListener listener, CancellationToken stopping)
    {
        var closed = new LoopSignal(own.Time);
        bool isClosed = !listener.IsOpen;
        (_isDown, _hasEnded) = (false, false);
        _session = (listener, [], own.Time.GetTimestamp());
        listener.Closing += Close;
        int idleTicks = 0;
        while (idleTicks <= own.IdleTicksMax && !stopping.IsCancellationRequested && !(isClosed && idleTicks == 0))
        {
            await closed.WaitAsync(own.Tick, stopping);
            idleTicks = links.Reaches(listener.Machine) ? 0 : idleTicks + 1;
        }

        listener.Closing -= Close;
        _session = null;

        void Close(MemberId? member)
        {
            if (member is null || member == own.Self)
            {
                isClosed = true;
                links.Carry(listener, links.Process, closed.Set);
            }
        }
    }

    private void Report(Exception? reason)
    {
        if (reason is PeerRefusedException refused)
        {
            events.RefusedBy(Peer.Id, refused.Response);
        }

        if (!_isDown)
        {
            _isDown = true;
            events.Unreachable(Peer.Id);
        }

        if (!_hasEnded && reason is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            or PeerRefusedException { Response.Refusal: PeerRefusal.Starting })
        {
            _hasEnded = true;
            events.Ended(Peer.Id);
        }
    }
}
