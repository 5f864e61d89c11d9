using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Threads that wait for readable sockets and read them themselves. The runtime's socket thread wakes a pool thread,
/// which wakes another in case there is more work: three thread switches, which cost more than a short request.
/// </summary>
/// <remarks>
/// Sockets are registered once, edge-triggered (epoll(7)). A thread takes one event at a time, so that a slow reader
/// delays no other socket.
/// </remarks>
internal sealed partial class SocketPoller
{
    private const int Add = 1;
    private const int Modify = 3;
    private const uint Readable = 0x1;
    private const uint PeerClosed = 0x2000;
    private const uint EdgeTriggered = 1u << 31;
    private const int CloseOnExec = 0x80000;
    private const string Library = "libc";

    /// <summary>This many threads never take deferred work, which may block: sockets are always read.</summary>
    private const int ReservedThreads = 2;

    /// <summary>struct epoll_event is packed on x86-64 only (Linux, include/uapi/linux/eventpoll.h).</summary>
    private static readonly int TagOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    // Not a Lazy, which would cache the exception if no file descriptor was free.
    private static SocketPoller? _ofClients;
    private static SocketPoller? _ofMembers;
    private static object? _creating;

    [ThreadStatic]
    private static PollerThread? _current;

    private readonly ConcurrentDictionary<long, PolledStream> _streams = new();
    private readonly int _poll = Create(CloseOnExec);
    private long _lastTag;
    private int _spareThreads;

    /// <exception cref="IOException">The process has no file descriptor left.</exception>
    public SocketPoller(int threads)
    {
        if (_poll < 0)
        {
            throw new IOException($"epoll_create1: error {Marshal.GetLastPInvokeError()}");
        }

        _spareThreads = threads - ReservedThreads;
        for (int number = 0; number < threads; number++)
        {
            new Thread(Run) { Name = "keelson sockets", IsBackground = true }.UnsafeStart();
        }
    }

    /// <summary>For clients. Some of its threads may wait for the disk.</summary>
    public static SocketPoller Clients => LazyInitializer.EnsureInitialized(
        ref _ofClients, ref _creating, static () => new SocketPoller(Math.Max(4, 2 * Environment.ProcessorCount)));

    /// <summary>For other members. If their messages waited behind clients, they would elect another leader.</summary>
    public static SocketPoller Members => LazyInitializer.EnsureInitialized(
        ref _ofMembers, ref _creating, static () => new SocketPoller(threads: 4));

    /// <inheritdoc cref="PolledStream.TryDefer"/>
    public static bool TryDefer(IThreadPoolWorkItem work) => _current?.TryDefer(work) ?? false;

    /// <summary>Returns the tag that identifies the stream in events.</summary>
    public long Register(PolledStream stream)
    {
        long tag = Interlocked.Increment(ref _lastTag);
        _streams[tag] = stream;
        return tag;
    }

    public void Forget(long tag) => _streams.TryRemove(tag, out _);

    /// <summary>Reports to the stream if its socket is readable now, and whenever more arrives.</summary>
    /// <param name="tag">From <see cref="Register"/>.</param>
    /// <param name="isFirst">Whether the socket is not watched yet.</param>
    public void Watch(SafeHandle socket, long tag, bool isFirst)
    {
        Span<byte> wanted = stackalloc byte[16];
        BinaryPrimitives.WriteUInt32LittleEndian(wanted, Readable | PeerClosed | EdgeTriggered);
        BinaryPrimitives.WriteInt64LittleEndian(wanted[TagOffset..], tag);
        if (Control(_poll, isFirst ? Add : Modify, socket, ref wanted[0]) != 0)
        {
            throw new IOException($"epoll_ctl: error {Marshal.GetLastPInvokeError()}");
        }
    }

    private void Run()
    {
        Span<byte> found = stackalloc byte[16];
        PollerThread thread = _current = new PollerThread(this);
        while (true)
        {
            // A signal ends the wait early, with an error.
            if (Wait(_poll, ref found[0], 1, -1) == 1
                && _streams.TryGetValue(BinaryPrimitives.ReadInt64LittleEndian(found[TagOffset..]), out var stream))
            {
                // Every other flag reports an end or an error.
                stream.Notify(isEnding: BinaryPrimitives.ReadUInt32LittleEndian(found) != Readable);
                thread.RunDeferred();
            }
        }
    }

    [LibraryImport(Library, EntryPoint = "epoll_create1", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int flags);

    [LibraryImport(Library, EntryPoint = "epoll_ctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int poll, int operation, SafeHandle socket, ref byte wanted);

    [LibraryImport(Library, EntryPoint = "epoll_wait")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Wait(int poll, ref byte found, int foundMax, int milliseconds);

    /// <summary>The work that one thread does between a read and its next wait.</summary>
    private sealed class PollerThread(SocketPoller poller)
    {
        private IThreadPoolWorkItem? _deferred;
        private bool _isSpare;

        public bool TryDefer(IThreadPoolWorkItem work)
        {
            if (_deferred is null && (_isSpare || TryBecomeSpare()))
            {
                _deferred = work;
            }

            return _deferred == work;
        }

        /// <summary>Deferred work may defer more.</summary>
        public void RunDeferred()
        {
            while (_deferred is { } work)
            {
                _deferred = null;
                work.Execute();
            }

            if (_isSpare)
            {
                _isSpare = false;
                Interlocked.Increment(ref poller._spareThreads);
            }
        }

        private bool TryBecomeSpare()
        {
            _isSpare = Interlocked.Decrement(ref poller._spareThreads) >= 0;
            if (!_isSpare)
            {
                Interlocked.Increment(ref poller._spareThreads);
            }

            return _isSpare;
        }
    }
}
