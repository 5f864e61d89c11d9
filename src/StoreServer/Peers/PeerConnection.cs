using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// One lane to one member, which reconnects whenever the connection breaks. Messages queue during the first attempt.
/// After a failed attempt they are dropped, because consensus messages are outdated after a second.
/// </summary>
internal sealed class PeerConnection
{
    /// <summary>The largest frame that is accepted during the handshake.</summary>
    private const int ResponseBytesMax = 4096;

    private readonly MemberId _member;
    private readonly PeerLane _lane;
    private readonly ReconnectBackoff _backoff;
    private readonly PeerOutage _outage;
    private readonly ILogger _logger;
    private readonly PeerSendQueue _queue;
    private IReadOnlyList<EndpointUrl> _urls;
    private EndpointUrl? _url;
    private PeerSession? _connection;
    private long _connectedAt;
    private PeerRefusal _refusal;
    private int _isDown;

    public PeerConnection(Peer peer, PeerLane lane, ReconnectBackoff backoff, PeerOutage outage, PeerContext context)
    {
        _member = peer.Id;
        _urls = peer.Urls;
        _lane = lane;
        _backoff = backoff;
        _outage = outage;
        _logger = context.Logger;
        Options = context.Options;
        Metrics = context.Metrics.Of(peer.Id);
        _queue = new PeerSendQueue(Options.QueueMessagesMax, Options.QueueBytesMax(lane));
    }

    public PeerOptions Options { get; }

    public PeerSeries Metrics { get; }

    /// <summary>Bytes that wait to be sent.</summary>
    public long QueuedBytes => _queue.Bytes;

    /// <summary>How long the connection has been up; null without one.</summary>
    public TimeSpan? Connected => Volatile.Read(ref _connection) is null
        ? null
        : Options.Time.GetElapsedTime(Volatile.Read(ref _connectedAt));

    public void SetUrls(IReadOnlyList<EndpointUrl> urls) => Volatile.Write(ref _urls, urls);

    public void Send(PeerMessage message)
    {
        bool isQueued = message.Bytes <= Options.MessageBytesMax && Volatile.Read(ref _isDown) == 0
            && _queue.TryAdd(message);
        if (!isQueued)
        {
            Metrics.SendFailed();
            _outage.Begin(_lane, "its queue is full");
        }
    }

    public void Tick()
    {
        if (Volatile.Read(ref _connection) is { } connection && !connection.Tick())
        {
            connection.Abort();
        }
    }

    /// <inheritdoc cref="PeerSession.Confirm"/>
    public bool Confirm(long timestamp) => Volatile.Read(ref _connection)?.Confirm(timestamp) ?? true;

    /// <summary>All queued messages were written to the connection.</summary>
    public void Drained() => _outage.End(_lane);

    /// <summary>Connects, and reconnects after each failure, until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        TimeSpan delay = TimeSpan.Zero;
        for (int attempt = 0; !stopping.IsCancellationRequested; attempt++)
        {
            long started = Options.Time.GetTimestamp();
            Exception reason = await TryOnceAsync(attempt, stopping);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            Lost(reason);
            bool lasted = Options.Time.GetElapsedTime(started) > Options.RetryMax + Options.ConnectTimeout;
            bool isRefused = reason is PeerRefusedException { Response.Refusal: not PeerRefusal.Starting };
            delay = _backoff.Next(lasted ? TimeSpan.Zero : delay, isRefused);
            await Task.Delay(delay, Options.Time, stopping).IgnoreCancellation();
        }
    }

    // Any exception, even one from a bug, only ends the connection and never the lane.
    private async Task<Exception> TryOnceAsync(int attempt, CancellationToken stopping)
    {
        try
        {
            IReadOnlyList<EndpointUrl> urls = Volatile.Read(ref _urls);
            _url = urls[attempt % urls.Count];
            PeerSession connection = await ConnectAsync(_url, stopping);
            Volatile.Write(ref _connectedAt, Options.Time.GetTimestamp());
            Volatile.Write(ref _connection, connection);
            Established();
            await connection.RunAsync(stopping);
            return new EndOfStreamException();
        }
        catch (Exception exception)
        {
            return exception;
        }
    }

    private void Established()
    {
        Volatile.Write(ref _isDown, 0);
        _refusal = PeerRefusal.None;
        _outage.End(_lane);
        _logger.EstablishedStream(PeerLanes.NameOf(_lane), Options.Self.ToString(), _member.ToString());
    }

    private void Lost(Exception reason)
    {
        Volatile.Write(ref _isDown, 1);
        _queue.Clear();
        if (Interlocked.Exchange(ref _connection, null) is not null)
        {
            Metrics.SendFailed();
            _logger.LostStream(
                PeerLanes.NameOf(_lane), Options.Self.ToString(), _member.ToString(), reason.Message);
        }

        if (reason is PeerRefusedException refused)
        {
            // A wrong configuration is logged once, not at each attempt.
            if (refused.Response.Refusal != _refusal)
            {
                _refusal = refused.Response.Refusal;
                LogRefusal(refused.Response);
            }

            _outage.ReportRefusal(refused.Response);
        }

        _outage.Begin(_lane, reason is SocketException ? $"{_url}: {reason.Message}" : reason.Message);
        if (reason is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            or IOException { HResult: (int)SocketError.ConnectionRefused }
            or PeerRefusedException { Response.Refusal: PeerRefusal.Starting })
        {
            _outage.Refused();
        }
    }

    private void LogRefusal(HelloResponse response)
    {
        switch (response.Refusal)
        {
            case PeerRefusal.Cluster:
                _logger.RefusedForCluster(
                    _member.ToString(), response.Cluster.ToString(), Options.Cluster.ToString());
                break;
            case PeerRefusal.Version when response.Version == PeerFrameLayout.RetiredVersion:
                _logger.RejectedRelease(_member.ToString());
                break;
            case PeerRefusal.Version:
                _logger.RefusedForVersion(_member.ToString(), response.Version, PeerFrameLayout.ProtocolVersion);
                break;
            case PeerRefusal.Removed or PeerRefusal.Starting:
                // The member logs what it makes of a removal, and a peer's start is no fault.
                break;
            case PeerRefusal.Generation:
                _logger.RefusedForGeneration(_member.ToString(), $"{response.Generation:x}", $"{Options.Generation:x}");
                break;
            case PeerRefusal.Directory or PeerRefusal.Diverged:
                _logger.RefusedForDirectory(_member.ToString());
                break;
            default:
                _logger.RefusedForMember(
                    _member.ToString(), response.Member.ToString(), response.Refusal.ToString());
                break;
        }
    }

    private async Task<PeerSession> ConnectAsync(EndpointUrl url, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(Options.ConnectTimeout, Options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        (string awaited, TimeSpan limit) = ("connection", Options.ConnectTimeout);
        try
        {
            Stream stream = await PeerSocket.ConnectAsync(url, Options, linked.Token);
            (awaited, limit) = ("handshake", Options.HandshakeTimeout);
            timeout.CancelAfter(limit);
            return await OpenAsync(stream, url, linked.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new IOException($"{url}: no {awaited} in {limit.TotalSeconds} s");
        }
    }

    private async Task<PeerSession> OpenAsync(Stream stream, EndpointUrl url, CancellationToken cancellationToken)
    {
        try
        {
            stream = await Options.SecureOutgoing(stream, url, cancellationToken);
            var reader = new PeerFrameReader(stream) { PayloadBytesMax = ResponseBytesMax };
            await HandshakeAsync(stream, reader, cancellationToken);
            return new PeerSession(stream, reader, _queue, this);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private async Task HandshakeAsync(Stream stream, PeerFrameReader reader, CancellationToken cancellationToken)
    {
        PeerHello hello = PeerHandshake.Greet(Options, _lane, _member);
        await stream.WriteAsync(PeerFrame.Encode(PeerFrameKind.Hello, hello.Encode()), cancellationToken);
        PeerFrame frame = await reader.ReadAsync(cancellationToken)
            ?? throw new EndOfStreamException("the other side closed the connection without a response");
        if (!HelloResponse.TryRead(frame, out HelloResponse response))
        {
            throw new PeerProtocolException($"{frame.Kind} is not a response to a hello");
        }

        PeerHandshake.RequireWelcome(hello, response);
    }
}
