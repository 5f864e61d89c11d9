using Keelson.Base.Codec;

namespace Keelson.Rpc.Tunnels;

/// <summary>
/// One end of a tunnel: many streams within one connection (docs/formats/tunnel.md). Only one end opens streams, and
/// the other connects them. The owner decides when to ping, and how much silence to bear.
/// </summary>
internal sealed class TunnelSession : IDisposable
{
    public const int StreamsMax = 4096;
    public const string LeftReason = "the other end has stopped";

    /// <summary>A stream that is not accepted within this time makes its tunnel suspect.</summary>
    private static readonly TimeSpan SlowOpen = TimeSpan.FromSeconds(1);

    /// <summary>With <see cref="SlowOpen"/> this leaves a caller time to try another way.</summary>
    private static readonly TimeSpan SuspectMax = TimeSpan.FromSeconds(4);

    private readonly Lock _lock = new();
    private readonly Stream _connection;
    private readonly TunnelConnector? _connect;
    private readonly TimeProvider _time;
    private readonly TunnelWriter _writer;
    private readonly CancellationTokenSource _ended = new();
    private readonly Dictionary<uint, TunnelStream> _streams = [];
    private TaskCompletionSource? _answer;
    private string? _reason;
    private long _heardAt;
    private long _pingedAt;
    private uint _lastId;

    /// <param name="connection">Its owner closes it after <see cref="RunAsync"/> has returned.</param>
    /// <param name="connect">Null at the end that opens streams, which then serves none.</param>
    public TunnelSession(Stream connection, TunnelConnector? connect, TimeProvider time)
    {
        (_connection, _connect, _time) = (connection, connect, time);
        _writer = new TunnelWriter(connection, End, _ended.Token);
        _heardAt = time.GetTimestamp();
    }

    public bool HasEnded => Volatile.Read(ref _reason) is not null;

    /// <summary>Told of a <see cref="TunnelFrameType.Vouch"/>.</summary>
    public Action? Vouched { get; set; }

    /// <summary>The time since the last frame arrived.</summary>
    public TimeSpan Silence => _time.GetElapsedTime(Volatile.Read(ref _heardAt));

    /// <summary>How long a ping has been waiting for any frame; null if none waits.</summary>
    public TimeSpan? PingAge =>
        Volatile.Read(ref _answer) is null ? null : _time.GetElapsedTime(Volatile.Read(ref _pingedAt));

    public int StreamCount
    {
        get
        {
            lock (_lock)
            {
                return _streams.Count;
            }
        }
    }

    /// <summary>Reads frames until the tunnel ends, and returns why it did.</summary>
    public async Task<string> RunAsync(CancellationToken stop)
    {
        await using CancellationTokenRegistration stopping = stop.UnsafeRegister(_ => Dispose(), null);
        byte[] header = new byte[TunnelFrame.HeaderBytes];
        try
        {
            while (!HasEnded)
            {
                await _connection.ReadExactlyAsync(header, _ended.Token);
                var frame = TunnelFrame.Read(header);
                byte[] payload = BytePool.Rent(frame.Length);
                await _connection.ReadExactlyAsync(payload.AsMemory(0, frame.Length), _ended.Token);
                Receive(frame, payload.AsSpan(0, frame.Length));
                BytePool.Return(payload);
            }
        }
        catch (Exception exception)
        {
            bool isClosed = exception is EndOfStreamException;
            End(isClosed ? "the other end has closed it" : exception.GetBaseException().Message);
        }

        return _reason!;
    }

    /// <exception cref="TunnelRefusedException">The other end has refused, or the tunnel has ended.</exception>
    public async Task<Stream> OpenAsync(TunnelTarget target, CancellationToken cancellation)
    {
        (uint id, TunnelStream stream) = AddStream(wanted: null);
        try
        {
            _ = _writer.SendAsync(TunnelFrameType.Open, id, target.ToBytes());
            await using ITimer check = _time.CreateTimer(
                state => _ = EndUnlessAnsweredAsync(SuspectMax), null, SlowOpen, Timeout.InfiniteTimeSpan);
            if (await stream.Opened.WaitAsync(cancellation) is { } refusal)
            {
                throw refusal;
            }

            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Completes with the next frame of any type, or when the tunnel ends.</summary>
    public Task PingAsync()
    {
        Task answer;
        lock (_lock)
        {
            if (_answer is not null || HasEnded)
            {
                return _answer?.Task ?? Task.CompletedTask;
            }

            _pingedAt = _time.GetTimestamp();
            _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
            answer = _answer.Task;
        }

        _ = _writer.SendAsync(TunnelFrameType.Ping, 0);
        return answer;
    }

    public async Task EndUnlessAnsweredAsync(TimeSpan limit)
    {
        try
        {
            await PingAsync().WaitAsync(limit, _time);
        }
        catch (TimeoutException)
        {
            End("the other end does not respond");
        }
    }

    /// <summary>
    /// Tells the other end once <paramref name="earlier"/> hears from it. After an outage, TCP repeats what the earlier
    /// tunnel had sent only after a pause as long as the outage, and a pong would wait behind that.
    /// </summary>
    /// <param name="recent">A frame that has arrived within this time counts.</param>
    public async Task VouchForAsync(TunnelSession earlier, TimeSpan recent)
    {
        Task heard = earlier.PingAsync();
        if (earlier.Silence > recent)
        {
            await heard;
        }

        if (!earlier.HasEnded)
        {
            _ = _writer.SendAsync(TunnelFrameType.Vouch, 0);
        }
    }

    /// <summary>Says that this end stops. The other end then closes the tunnel, if it knows the frame.</summary>
    public void Leave() => _ = _writer.SendAsync(TunnelFrameType.Leave, 0);

    /// <summary>Counts as a frame from the other end.</summary>
    public void NoteHeard()
    {
        Volatile.Write(ref _heardAt, _time.GetTimestamp());
        Interlocked.Exchange(ref _answer, null)?.SetResult();
    }

    /// <summary>Ends the tunnel and its streams. The first reason counts.</summary>
    public void End(string reason)
    {
        TunnelStream[] streams;
        lock (_lock)
        {
            if (HasEnded)
            {
                return;
            }

            (_reason, streams) = (reason, [.. _streams.Values]);
        }

        foreach (TunnelStream stream in streams)
        {
            stream.End($"the node's tunnel has ended: {reason}");
        }

        Interlocked.Exchange(ref _answer, null)?.SetResult();
        // The reader must not go on within this call, whose caller may hold a lock.
        _ = _ended.CancelAsync();
    }

    /// <summary>The source of the token stays usable, since writes in flight still have it.</summary>
    public void Dispose() => End("this end has closed it");

    private void Receive(TunnelFrame frame, ReadOnlySpan<byte> payload)
    {
        NoteHeard();
        if (frame.Type == TunnelFrameType.Ping)
        {
            _ = _writer.SendAsync(TunnelFrameType.Pong, 0);
        }
        else if (frame.Type == TunnelFrameType.Vouch)
        {
            Vouched?.Invoke();
        }
        else if (frame.Type == TunnelFrameType.Leave)
        {
            End(LeftReason);
        }
        else if (frame.Type == TunnelFrameType.Open)
        {
            Serve(frame.Stream, TunnelTarget.Read(payload));
        }
        else
        {
            // A stream that this end has closed may still have frames on their way.
            FindStream(frame.Stream)?.Receive(frame.Type, payload);
        }
    }

    private void Serve(uint id, TunnelTarget? target)
    {
        if (_connect is not { } connect)
        {
            throw new InvalidDataException("the other end has opened a stream, which only this end may");
        }

        try
        {
            TunnelStream stream = AddStream(id).Stream;
            _ = Task.Run(() => TunnelRelay.RunAsync(stream, target, connect));
        }
        catch (TunnelRefusedException refusal)
        {
            _ = _writer.SendAsync(TunnelFrameType.Refuse, id, refusal.ToBytes());
        }
    }

    /// <param name="wanted">The number that the other end has chosen; null to choose one.</param>
    private (uint Id, TunnelStream Stream) AddStream(uint? wanted)
    {
        lock (_lock)
        {
            if (HasEnded)
            {
                throw new TunnelRefusedException(TunnelRefusal.NoTunnel, $"the node's tunnel has ended: {_reason}");
            }

            if (_streams.Count >= StreamsMax)
            {
                throw new TunnelRefusedException(
                    TunnelRefusal.Failed, $"the node's tunnel has reached its limit of {StreamsMax} connections");
            }

            uint id = wanted ?? ChooseId();
            var stream = new TunnelStream(id, _writer, Forget);
            return _streams.TryAdd(id, stream)
                ? (id, stream)
                : throw new InvalidDataException($"the other end has opened the stream {id} twice");
        }
    }

    /// <summary>The numbers wrap around, and some streams last for months.</summary>
    private uint ChooseId()
    {
        do
        {
            _lastId = unchecked(_lastId + 1);
        }
        while (_lastId == 0 || _streams.ContainsKey(_lastId));

        return _lastId;
    }

    private TunnelStream? FindStream(uint id)
    {
        lock (_lock)
        {
            return _streams.GetValueOrDefault(id);
        }
    }

    private void Forget(uint id)
    {
        lock (_lock)
        {
            _streams.Remove(id);
        }
    }
}
