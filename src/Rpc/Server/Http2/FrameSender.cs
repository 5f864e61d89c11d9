using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// Sends the frames of a connection, and tracks its open streams and their windows. Small responses that are written at
/// the same time are sent together. Any thread.
/// </summary>
/// <param name="encoding">The encoding of the response headers.</param>
internal sealed class FrameSender(Stream transport, Encoding encoding) : IThreadPoolWorkItem
{
    /// <summary>The window before any WINDOW_UPDATE (RFC 9113, section 6.9.2).</summary>
    private const int FirstWindow = 65_535;

    private const int WindowMax = int.MaxValue;

    /// <summary>While this many bytes are ready to be sent, further responses wait in their own blocks.</summary>
    private const int ReadyBytesMax = 128 << 10;

    /// <summary>
    /// The largest frame that is sent, although clients such as gRPC's C core allow megabytes: such a frame would delay
    /// all other streams, and count against the limit of unread replies.
    /// </summary>
    private const int FrameBytesMax = 64 << 10;

    /// <summary>
    /// The limit of unsent bytes, which control frame replies reach if a client does not read. It leaves room for
    /// responses.
    /// </summary>
    private const int UnreadBytesMax = 256 << 10;

    /// <summary>
    /// The thread that starts sending makes at most this many writes, since others may wait for it. Later ones run on
    /// the thread pool.
    /// </summary>
    private const int InlineWritesMax = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Http2Stream> _streams = [];
    private readonly Queue<Http2Stream> _waiting = new();
    private readonly FrameEncoder _frames = new(encoding);
    private PooledBuffer _ready = new();
    private PooledBuffer _sending = new();
    private TaskCompletionSource? _allSent;
    private long _window = FirstWindow;
    private int _streamWindow = FirstWindow;
    private GatheredSend _send;
    private int _unanswered;
    private int _postponedBytes;
    private bool _isSending;
    private bool _isHeld;
    private bool _isBroken;

    /// <summary>Called when the last open stream has ended, before another one can be added.</summary>
    public required Action Emptied { get; init; }

    /// <summary>Whether its responses wait for the end of a <see cref="SendGroup"/>.</summary>
    public bool JoinsGroups { get; init; }

    /// <summary>Whether the client keeps sending frames that need replies, without reading the replies.</summary>
    public bool IsFlooded { get; private set; }

    public int OpenStreams
    {
        get
        {
            lock (_lock)
            {
                return _streams.Count;
            }
        }
    }

    /// <summary>Calls <see cref="Emptied"/> if no stream is open.</summary>
    public void ReportIfEmpty()
    {
        lock (_lock)
        {
            if (_streams.Count == 0)
            {
                Emptied();
            }
        }
    }

    public void Add(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.Window = _streamWindow;
            _streams.Add(stream.Id, stream);
        }
    }

    /// <summary>The stream's response will begin soon, so an acknowledgement may wait for it.</summary>
    public void ExpectResponse(Http2Stream stream)
    {
        lock (_lock)
        {
            stream.IsResponseExpected = !stream.IsClosed;
            _unanswered += stream.IsResponseExpected ? 1 : 0;
        }
    }

    public Http2Stream? Find(int id)
    {
        lock (_lock)
        {
            return _streams.GetValueOrDefault(id);
        }
    }

    /// <summary>Removes all streams, because the connection has ended.</summary>
    public Http2Stream[] RemoveAll()
    {
        lock (_lock)
        {
            _isBroken = true;
            Http2Stream[] open = [.. _streams.Values];
            foreach (Http2Stream stream in open)
            {
                Close(stream, isReset: true);
            }

            return open;
        }
    }

    /// <summary>
    /// Sends what a stream has written; after its last part, the trailers. False if some of it has to wait.
    /// </summary>
    public bool Send(Http2Stream stream, bool isLast)
    {
        bool isTaken;
        bool isStarting;
        bool isOnly;
        lock (_lock)
        {
            stream.IsEnding |= isLast;
            isTaken = TryTake(stream);
            isStarting = TryStart();
            isOnly = _streams.Count == 0;
        }

        if (isStarting)
        {
            StartSend(isOnly);
        }

        return isTaken;
    }

    /// <summary>Ends a stream with an error; does nothing if it has ended.</summary>
    public void Reset(Http2Stream stream, Http2Error error)
    {
        lock (_lock)
        {
            if (stream.IsClosed)
            {
                return;
            }

            FrameEncoder.WriteReset(_ready, stream.Id, error);
            Close(stream, isReset: true);
        }

        Flush();
    }

    /// <summary>The client has ended a stream. Returns it, or null if it was not open.</summary>
    public Http2Stream? Remove(int id)
    {
        lock (_lock)
        {
            if (_streams.TryGetValue(id, out Http2Stream? stream))
            {
                Close(stream, isReset: true);
            }

            return stream;
        }
    }

    /// <summary>Refuses a stream that was never opened.</summary>
    public void Refuse(int id, Http2Error error)
    {
        lock (_lock)
        {
            FrameEncoder.WriteReset(_ready, id, error);
        }

        Flush();
    }

    public void Write(FrameType type, FrameFlags flags, int stream, ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            FrameEncoder.Write(_ready, type, flags, stream, payload);
        }

        Flush();
    }

    /// <summary>
    /// Acknowledges a ping. While a response is expected, the first acknowledgement waits to be sent with it: Go's gRPC
    /// clients ping after nearly every response, to size their windows (grpc-go, transport/bdp_estimator.go).
    /// </summary>
    public void Acknowledge(ReadOnlySpan<byte> ping)
    {
        lock (_lock)
        {
            bool isFirst = _ready.Length == 0;
            FrameEncoder.Write(_ready, FrameType.Ping, FrameFlags.Acknowledgement, 0, ping);
            _postponedBytes = isFirst ? _ready.Length : 0;
        }

        Flush();
    }

    /// <summary>Sends an acknowledgement that still waits.</summary>
    public void StopPostponing()
    {
        lock (_lock)
        {
            _postponedBytes = 0;
        }

        Flush();
    }

    public void WriteNumber(FrameType type, int stream, int number)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, number);
        Write(type, FrameFlags.None, stream, payload);
    }

    /// <summary>Enlarges the send window of a stream, or of the whole connection for id 0.</summary>
    public void OpenWindow(int id, int bytes)
    {
        lock (_lock)
        {
            if (id == 0)
            {
                _window += bytes;
                Require(_window);
                TakeWaiting();
            }
            else if (_streams.TryGetValue(id, out Http2Stream? stream))
            {
                stream.Window += bytes;
                Require(stream.Window);
                Continue(stream);
            }
        }

        Flush();
    }

    public void SetStreamWindow(int bytes)
    {
        lock (_lock)
        {
            int change = bytes - _streamWindow;
            _streamWindow = bytes;
            foreach (Http2Stream stream in _streams.Values.ToArray())
            {
                stream.Window += change;
                Require(stream.Window);
                Continue(stream);
            }
        }

        Flush();
    }

    /// <summary>The largest payload that the client accepts.</summary>
    public void SetFrameSize(int bytes)
    {
        lock (_lock)
        {
            _frames.PayloadBytesMax = Math.Min(bytes, FrameBytesMax);
        }
    }

    /// <summary>Holds frames back while the calls of one read are handled, so that they are sent together.</summary>
    public void Hold() => Volatile.Write(ref _isHeld, true);

    /// <summary>True if an acknowledgement still waits: <see cref="StopPostponing"/> must follow.</summary>
    public bool Release()
    {
        Volatile.Write(ref _isHeld, false);
        bool isStarting;
        bool isPostponing;
        lock (_lock)
        {
            isStarting = TryStart();
            isPostponing = !_isSending && _ready.Length > 0;
        }

        if (isStarting)
        {
            _ = SendAllAsync();
        }

        return isPostponing;
    }

    /// <summary>Completes when everything was sent, or the connection is broken.</summary>
    public Task DrainAsync()
    {
        lock (_lock)
        {
            return _isBroken || (!_isSending && _ready.Length == 0) ? Task.CompletedTask
                : (_allSent ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    void IThreadPoolWorkItem.Execute() => _ = SendAllAsync();

    private static void Require(long window)
    {
        if (window > WindowMax)
        {
            throw new Http2Exception(Http2Error.FlowControl, "a window above its limit");
        }
    }

    private void Flush()
    {
        bool isStarting;
        lock (_lock)
        {
            IsFlooded |= _ready.Length > UnreadBytesMax;
            isStarting = TryStart();
        }

        if (isStarting)
        {
            StartSend(isLast: false);
        }
    }

    private void StartSend(bool isLast)
    {
        if (!(JoinsGroups && SendGroup.TryAdd(this)))
        {
            _send.Start(this, isLast);
        }
    }

    private bool TryStart() =>
        _ready.Length > (_unanswered > 0 ? _postponedBytes : 0)
        && !_isSending && !Volatile.Read(ref _isHeld) && !_isBroken && (_isSending = true);

    private async Task SendAllAsync()
    {
        for (int writes = 0; TakeReady(); writes++)
        {
            if (writes == InlineWritesMax)
            {
                await Task.Yield();
            }

            try
            {
                await transport.WriteAsync(_sending.WrittenMemory);
            }
            catch (Exception exception) when (exception is IOException or ObjectDisposedException)
            {
                MarkBroken();
            }
        }

        // Inside the handler, a trimmed program would never release the lock (dotnet/runtime issue 131088).
        void MarkBroken()
        {
            lock (_lock)
            {
                _isBroken = true;
            }
        }
    }

    /// <summary>False if everything was sent.</summary>
    private bool TakeReady()
    {
        lock (_lock)
        {
            _sending.Release();
            if (_ready.Length > 0 && !_isBroken)
            {
                (_sending, _ready) = (_ready, _sending);
                _postponedBytes = 0;
                TakeWaiting();
                return true;
            }

            _isSending = false;
            _allSent?.TrySetResult();
            _allSent = null;
            return false;
        }
    }

    /// <summary>Streams take turns, so that a long response does not hold up the others.</summary>
    private void TakeWaiting()
    {
        for (int count = _waiting.Count; count > 0 && _window > 0 && _ready.Length < ReadyBytesMax; count--)
        {
            Http2Stream stream = _waiting.Dequeue();
            stream.IsQueued = false;
            Continue(stream);
        }
    }

    /// <summary>Sends more of a response that had to wait.</summary>
    private void Continue(Http2Stream stream)
    {
        if (stream.IsDelayed && TryTake(stream))
        {
            stream.Response.Taken();
        }
    }

    private bool TryTake(Http2Stream stream)
    {
        if (stream.IsClosed || _isBroken)
        {
            stream.IsDelayed = false;
            return true;
        }

        if (_ready.Length >= ReadyBytesMax)
        {
            Enqueue(stream);
            return false;
        }

        if (!stream.HasStarted)
        {
            WriteHead(stream);
        }

        stream.IsDelayed = !TryTakeBody(stream);
        if (!stream.IsDelayed && stream.IsEnding)
        {
            WriteEnd(stream);
        }

        return !stream.IsDelayed;
    }

    private void Enqueue(Http2Stream stream)
    {
        stream.IsDelayed = true;
        if (!stream.IsQueued)
        {
            stream.IsQueued = true;
            _waiting.Enqueue(stream);
        }
    }

    private bool TryTakeBody(Http2Stream stream)
    {
        ResponseBlocks blocks = stream.Response.Blocks;
        while (blocks.Length > 0)
        {
            long allowed = Math.Min(_window, stream.Window);
            int length = (int)Math.Min(allowed, Math.Min(_frames.PayloadBytesMax, blocks.Length));
            if (length <= 0 || _ready.Length >= ReadyBytesMax)
            {
                if (stream.Window > 0)
                {
                    Enqueue(stream);
                }

                return false;
            }

            FrameEncoder.WriteHeader(_ready, new FrameHeader(length, FrameType.Data, FrameFlags.None, stream.Id));
            blocks.MoveTo(_ready.GetSpan(length)[..length]);
            _ready.Advance(length);
            _window -= length;
            stream.Window -= length;
        }

        return true;
    }

    private void WriteHead(Http2Stream stream)
    {
        stream.HasStarted = true;
        StopExpecting(stream);
        if (!stream.IsGrpc)
        {
            // A server with a clock must send Date (RFC 9110, section 6.6.1); gRPC servers do not.
            stream.ResponseHeaders["Date"] = HttpDate.Now;
        }

        stream.HasEnded = stream.IsEnding && stream.Response.Blocks.Length == 0 && stream.Trailers.Count == 0;
        _frames.WriteHeaders(_ready, stream.Id, stream.StatusCode, stream.ResponseHeaders, stream.HasEnded);
    }

    private void WriteEnd(Http2Stream stream)
    {
        if (!stream.HasEnded)
        {
            stream.HasEnded = true;
            if (stream.Trailers.Count == 0)
            {
                FrameEncoder.Write(_ready, FrameType.Data, FrameFlags.EndStream, stream.Id, default);
            }
            else
            {
                _frames.WriteTrailers(_ready, stream.Id, stream.Trailers);
            }
        }

        if (!stream.Body.IsComplete)
        {
            // The client need not send the rest (RFC 9113, section 8.1).
            FrameEncoder.WriteReset(_ready, stream.Id, Http2Error.None);
        }

        Close(stream, isReset: false);
    }

    private void StopExpecting(Http2Stream stream)
    {
        _unanswered -= stream.IsResponseExpected ? 1 : 0;
        stream.IsResponseExpected = false;
    }

    private void Close(Http2Stream stream, bool isReset)
    {
        StopExpecting(stream);
        stream.IsClosed = true;
        stream.IsReset = isReset;
        _streams.Remove(stream.Id);
        if (stream.IsDelayed)
        {
            stream.IsDelayed = false;
            stream.Response.Taken();
        }

        ReportIfEmpty();
    }
}
