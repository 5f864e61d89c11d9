using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// A socket as a stream, whose reader may continue on the thread that waited for the bytes
/// (<see cref="SocketPoller"/>). One read at a time.
/// </summary>
/// <remarks>
/// A read that does not fill its buffer has emptied the socket (epoll(7), "Questions and answers"), so the next one
/// waits without asking the kernel first. Systems without epoll have no poller: there the runtime waits, and the reader
/// continues on the thread pool.
/// </remarks>
public sealed class PolledStream : NetworkStream, IValueTaskSource<int>
{
    internal const string ClosedMessage = "the connection was closed";

    /// <summary>
    /// After this many reads without a wait, the other sockets get their turn. A few clients that never stop sending
    /// would otherwise occupy all threads.
    /// </summary>
    private const int ReadsInRowMax = 16;

    // Exactly one of these two is set.
    private readonly SocketPoller? _poller;
    private readonly PortableReader? _portable;
    private readonly long _tag;
    private ManualResetValueTaskSourceCore<int> _arrival = new() { RunContinuationsAsynchronously = true };
    private CancellationTokenRegistration _cancellation;
    private CancellationToken _token;
    private Memory<byte> _target;
    private bool _isWatched;
    private int _isWaiting;
    private int _mayBeReadable = 1;
    private int _readsInRow;
    private volatile bool _hasPeerClosed;
    private volatile bool _isClosed;

    /// <param name="socket">A connected socket.</param>
    /// <param name="ownsSocket">Whether it is closed with the stream.</param>
    /// <param name="isOfMember">Whether the sender is another cluster member and not a client.</param>
    public PolledStream(Socket socket, bool ownsSocket = false, bool isOfMember = false)
        : this(socket, ownsSocket, ChoosePoller(isOfMember))
    {
    }

    internal PolledStream(Socket socket, bool ownsSocket, SocketPoller? poller)
        : base(socket, ownsSocket)
    {
        if (poller is null)
        {
            _portable = new PortableReader(socket);
            return;
        }

        _poller = poller;
        // For the synchronous receives below; asynchronous calls are not affected.
        socket.Blocking = false;
        _tag = _poller.Register(this);
    }

    /// <summary>
    /// Whether the reader continues on the thread that waits for sockets. It must never block, nor compute for long.
    /// </summary>
    public bool ContinuesAtOnce
    {
        get => !_arrival.RunContinuationsAsynchronously;
        set => _arrival.RunContinuationsAsynchronously = !value;
    }

    /// <summary>
    /// Runs work on this thread once its reader waits again, which saves waking another thread. The work may block and
    /// must not throw. False if this is not a poller thread, if it already has deferred work, or if too few threads
    /// would be left to read sockets.
    /// </summary>
    public static bool TryDefer(IThreadPoolWorkItem work) => SocketPoller.TryDefer(work);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    [SuppressMessage("ApiDesign", "RS0027", Justification = "Stream has declared these overloads.")]
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_portable is not null)
        {
            return _portable.ReadAsync(buffer, cancellationToken);
        }

        bool isOver = ContinuesAtOnce && ++_readsInRow > ReadsInRowMax;
        if (!isOver && TryReceive(buffer.Span, out int count))
        {
            return new ValueTask<int>(count);
        }

        _readsInRow = 0;
        _target = buffer;
        _token = cancellationToken;
        _arrival.Reset();
        short version = _arrival.Version;
        Await();
        if (cancellationToken.CanBeCanceled)
        {
            _cancellation = cancellationToken.UnsafeRegister(static stream => ((PolledStream)stream!).EndWait(), this);
        }

        return new ValueTask<int>(this, version);
    }

    /// <summary>The socket was closed: a read that waits for it fails.</summary>
    public void Abort()
    {
        _isClosed = true;
        _portable?.Abort();
        EndWait();
    }

    int IValueTaskSource<int>.GetResult(short token)
    {
        _cancellation.Dispose();
        _cancellation = default;
        return _arrival.GetResult(token);
    }

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _arrival.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _arrival.OnCompleted(continuation, state, token, flags);

    /// <summary>Something has arrived on the socket.</summary>
    /// <param name="isEnding">
    /// The socket has ended or failed. Unread bytes may come first, and the event is not reported again.
    /// </param>
    internal void Notify(bool isEnding)
    {
        if (isEnding)
        {
            _hasPeerClosed = true;
        }

        // Full fences here and in Await: either this reads _isWaiting as 1, or Await reads _mayBeReadable as 1.
        Interlocked.Exchange(ref _mayBeReadable, 1);
        if (Interlocked.Exchange(ref _isWaiting, 0) == 0)
        {
            return;
        }

        int count = 0;
        try
        {
            if (!_target.IsEmpty && !TryReceive(_target.Span, out count))
            {
                Await();
                return;
            }

            if (count == 0 && _isClosed)
            {
                throw new IOException(ClosedMessage);
            }
        }
        catch (Exception exception)
        {
            _arrival.SetException(exception);
            return;
        }

        _arrival.SetResult(count);
    }

    protected override void Dispose(bool disposing)
    {
        // Set first: a read on a socket that is being closed looks as if the other side had closed it.
        _isClosed = true;
        _portable?.Abort();
        base.Dispose(disposing);
        _poller?.Forget(_tag);
        Abort();
    }

    private static SocketPoller? ChoosePoller(bool isOfMember)
    {
        if (!Platform.UsesLinuxCalls)
        {
            return null;
        }

        return isOfMember ? SocketPoller.Members : SocketPoller.Clients;
    }

    private void Await()
    {
        Interlocked.Exchange(ref _isWaiting, 1);
        try
        {
            // Bytes that have already arrived cause no new edge. Registering again raises an event for them.
            bool isFirst = !_isWatched;
            if (isFirst || Volatile.Read(ref _mayBeReadable) == 1 || _hasPeerClosed)
            {
                _isWatched = true;
                _poller!.Watch(Socket.SafeHandle, _tag, isFirst);
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            Abort();
        }

        // An abort or cancellation that came before the wait was registered found no wait to end: end it here.
        if (_isClosed || _token.IsCancellationRequested)
        {
            EndWait();
        }
    }

    private void EndWait()
    {
        if (Interlocked.Exchange(ref _isWaiting, 0) == 1)
        {
            _arrival.SetException(_isClosed
                ? new IOException(ClosedMessage)
                : new OperationCanceledException(_token));
        }
    }

    private bool TryReceive(Span<byte> target, out int count)
    {
        count = 0;
        if (Interlocked.Exchange(ref _mayBeReadable, 0) == 0 && !_hasPeerClosed)
        {
            return false;
        }

        bool isReceived = TryReceiveNow(target, out count);
        if (isReceived && (count == target.Length || count == 0))
        {
            Volatile.Write(ref _mayBeReadable, 1);
        }

        return isReceived;
    }

    /// <summary>Without a buffer, this only finds out whether a read would succeed.</summary>
    private bool TryReceiveNow(Span<byte> target, out int count)
    {
        SocketError error;
        try
        {
            int found = target.IsEmpty
                ? Socket.Receive(stackalloc byte[1], SocketFlags.Peek, out error)
                : Socket.Receive(target, SocketFlags.None, out error);
            count = Math.Min(found, target.Length);
        }
        catch (ObjectDisposedException exception)
        {
            throw new IOException(ClosedMessage, exception);
        }

        return error switch
        {
            SocketError.Success => true,
            SocketError.WouldBlock => false,
            _ => throw new IOException($"the connection is lost: {error}", new SocketException((int)error)),
        };
    }
}
