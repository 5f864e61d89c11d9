using System.Threading.Channels;
using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.Rpc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// An incoming connection from another member: does the handshake, delivers messages and answers pings. Nothing is read
/// while a message is delivered, so the sender's queue grows and not this member's memory.
/// </summary>
internal sealed class PeerReceiver(Stream stream, IPeerEvents events, PeerContext context)
{
    /// <summary>A hello, with room for what later versions append.</summary>
    private const int HelloBytesMax = 4096;

    private const int RequestBytesMax = 64 * 1024;

    private static readonly RpcStatus Revoked = new(
        StatusCode.PermissionDenied,
        "this certificate was revoked when its arbiter left the cluster: run `keelson leave --force` here, and join "
        + "with a new join command from `keelson token create --arbiter`");

    private readonly PeerFrameReader _reader = new(stream) { PayloadBytesMax = HelloBytesMax };

    // The thread that has read a ping also sends its pong.
    private readonly Channel<long> _pongs = Channel.CreateBounded<long>(
        new BoundedChannelOptions(4)
        {
            FullMode = BoundedChannelFullMode.DropOldest,
            AllowSynchronousContinuations = true,
        });

    private PeerSeries? _metrics;
    private bool _isUnreadableLogged;
    private bool _wasPinged;
    private long _receivedBefore;
    private int _idleTicks;

    /// <summary>The sender's identity; known after the handshake.</summary>
    public PeerHello Hello { get; private set; }

    private bool IsDismissed => stream is PeerStream { IsFromDismissed: true };

    /// <summary>
    /// Called at each tick. Returns false when nothing has arrived for too long although the connection was being read;
    /// the sender pings at every tick. Pings queue behind a large message, so progress on that is reported to the
    /// sender.
    /// </summary>
    public bool Tick()
    {
        long received = _reader.Received;
        bool isIdle = received == _receivedBefore && _reader.IsWaiting;
        bool wasPinged = Interlocked.Exchange(ref _wasPinged, false);
        if (received != _receivedBefore && !wasPinged && _metrics is not null)
        {
            _pongs.Writer.TryWrite(0);
        }

        _receivedBefore = received;
        _idleTicks = isIdle ? _idleTicks + 1 : 0;
        return _idleTicks <= context.Options.IdleTicksMax;
    }

    /// <summary>Closes the connection; pending reads and writes fail.</summary>
    public void Abort() => stream.Dispose();

    /// <summary>Reads the hello and returns the response to it. <see cref="ReplyAsync"/> must follow.</summary>
    public async Task<HelloResponse> ReadHelloAsync(CancellationToken cancellationToken)
    {
        PeerFrame frame = await _reader.ReadAsync(cancellationToken)
            ?? throw new EndOfStreamException("the connection ends before a hello");
        if (!PeerHello.TryRead(frame, out PeerHello hello))
        {
            throw new PeerProtocolException($"{frame.Kind} is not a hello");
        }

        Hello = hello;
        return IsDismissed
            ? PeerHandshake.RespondToDismissed(context.Options, hello)
            : PeerHandshake.Respond(context.Options, hello, events);
    }

    /// <summary>Answers the hello. The connection is used only without a refusal.</summary>
    public async Task ReplyAsync(HelloResponse response, CancellationToken cancellationToken)
    {
        PeerOptions options = context.Options;
        await stream.WriteAsync(response.Encode(), cancellationToken);
        if (response.Refusal != PeerRefusal.None)
        {
            LogRefusal(response.Refusal);
        }
        else if (Hello.Lane == PeerLane.Request)
        {
            _reader.PayloadBytesMax = RequestBytesMax;
        }
        else
        {
            _metrics = context.Metrics.Of(Hello.From);
            _reader.PayloadBytesMax = options.MessageBytesMax;
        }
    }

    /// <summary>Handles the one request of a connection that was made for it.</summary>
    public async Task RespondAsync(CancellationToken cancellationToken)
    {
        PeerRequest request = default;
        using (var timeout = new CancellationTokenSource(context.Options.ConnectTimeout, context.Options.Time))
        using (var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken))
        {
            if (await _reader.ReadAsync(linked.Token) is not { } frame || !PeerRequest.TryRead(frame, out request))
            {
                throw new PeerProtocolException("a connection for a request without one");
            }
        }

        PeerResponse response = IsDismissed && request.Kind != PeerRequestKind.MemberList
            ? PeerResponse.Of(Revoked)
            : await events.RespondAsync(Hello, request, cancellationToken);
        await stream.WriteAsync(response.Encode(), cancellationToken);
    }

    /// <summary>Reads until the other side closes, or an exception says what is wrong.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        StreamDirections.RunAsync(stream, ReadAsync, WriteAsync, cancellationToken);

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        while (await _reader.ReadAsync(cancellationToken) is { } frame)
        {
            _metrics!.Received(PeerFrameLayout.HeaderBytes + frame.Payload.Length);
            if (frame.TryReadStamp(PeerFrameKind.Ping, out long stamp))
            {
                Volatile.Write(ref _wasPinged, true);
                _pongs.Writer.TryWrite(stamp);
            }
            else if (frame.Kind == PeerFrameKind.Message)
            {
                Take(frame.Payload);
            }
            else if (frame.Kind == PeerFrameKind.State)
            {
                TakeState(frame.Payload);
            }
            else
            {
                throw new PeerProtocolException($"{frame.Kind} where messages are expected");
            }
        }
    }

    private void Take(byte[] payload)
    {
        bool isRead = MessageCodec.TryRead(payload, out Message? message);
        if (isRead && IsOurs(message!.From, message.To))
        {
            events.Received(message);
        }
        else
        {
            Drop(isRead ? $"from {message!.From} to {message.To}"
                : MessageCodec.IsNewer(payload) ? "written by a newer Keelson: use it for this member, too"
                : "not readable");
        }
    }

    private void TakeState(byte[] payload)
    {
        bool isRead = StateMessage.TryRead(payload, out StateMessage? message);
        if (isRead && IsOurs(message!.From, message.To))
        {
            events.Received(message);
        }
        else
        {
            Drop(isRead ? $"from {message!.From} to {message.To}" : "not readable");
        }
    }

    private bool IsOurs(MemberId from, MemberId to) => from == Hello.From && to == context.Options.Self;

    // The checksum was right, so the connection stays: a newer version may send messages that this one cannot read.
    private void Drop(string reason)
    {
        _metrics!.ReceiveFailed();
        if (!_isUnreadableLogged)
        {
            _isUnreadableLogged = true;
            context.Logger.DroppedMessage(context.Options.Self.ToString(), Hello.From.ToString(), reason);
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            long stamp = await _pongs.Reader.ReadAsync(cancellationToken);
            await stream.WriteAsync(PeerFrame.EncodeStamp(PeerFrameKind.Pong, stamp), cancellationToken);
        }
    }

    private void LogRefusal(PeerRefusal refusal)
    {
        string self = context.Options.Self.ToString();
        if (refusal == PeerRefusal.Cluster)
        {
            context.Logger.RejectedCluster(
                self, context.Options.Cluster.ToString(), Hello.From.ToString(), Hello.Cluster.ToString());
        }
        else if (Hello.Version == PeerFrameLayout.RetiredVersion)
        {
            context.Logger.RejectedRelease(Hello.From.ToString());
        }
        else if (refusal == PeerRefusal.Version)
        {
            context.Logger.RejectedVersion(
                self, Hello.From.ToString(), Hello.Version, PeerFrameLayout.ProtocolVersion);
        }
        else if (Hello.From != context.Options.Self)
        {
            // A member that catches up calls itself for a while, if its old log has its predecessor at its address.
            context.Logger.RejectedStream(self, Hello.From.ToString(), Hello.To.ToString(), refusal.ToString());
        }
    }
}
