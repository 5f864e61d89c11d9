using System.Diagnostics;
using Keelson.Base;
using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// Threads for durable log writes, so that no other work delays those. They are started when they are needed and end
/// when they are not. A thread that submits a write and is about to become idle performs it itself.
/// </summary>
/// <remarks>
/// Each submitted write is completed exactly once, with null or its error. After the first error no more writes are
/// made: later ones complete with the same error. The queue never holds more than an appender may have in flight.
/// </remarks>
internal sealed class LogWriterPool : ILogWriters, IThreadPoolWorkItem
{
    /// <summary>How many files stay open while nobody writes to them. The newest ones are kept.</summary>
    private const int IdleFilesMax = 2;

    private static int _isPerforming;

    /// <summary>
    /// Set while a writer runs a completion callback. The first write submitted there wakes no other thread, because
    /// this writer is about to be free.
    /// </summary>
    [ThreadStatic]
    private static LogWriterPool? _completing;

    private readonly Lock _lock = new();
    private readonly IDisk _disk;
    private readonly Action<LogWrite, Exception?> _completed;
    private readonly IStoreObserver? _observer;
    private readonly Queue<LogWrite> _waiting = new(LogOptions.WritesInFlightMax);
    private readonly Dictionary<long, SegmentFile> _files = [];
    private readonly int _threads;
    private readonly TimeSpan _idleTimeout;
    private readonly List<Writer> _writers = [];
    private readonly List<Writer> _idle = [];
    private Exception? _failure;
    private bool _stopping;
    private volatile bool _isDeferred;

    /// <param name="disk">Where the segments are.</param>
    /// <param name="completed">Called on the thread that wrote; must be quick and not throw.</param>
    /// <param name="threads">Writes at a time.</param>
    /// <param name="observer">Notified of each write; optional.</param>
    /// <param name="idleTimeout">The idle timeout, after which a thread ends; null for ten seconds.</param>
    public LogWriterPool(
        IDisk disk,
        Action<LogWrite, Exception?> completed,
        int threads = LogOptions.WritesInFlightMax,
        IStoreObserver? observer = null,
        TimeSpan? idleTimeout = null)
    {
        Invariant.Require(threads is >= 1 and <= LogOptions.WritesInFlightMax);
        _disk = disk;
        _completed = completed;
        _observer = observer;
        _threads = threads;
        _idleTimeout = idleTimeout ?? TimeSpan.FromSeconds(10);
    }

    /// <summary>Lends threads that have just read a socket; optional.</summary>
    public INetworkThreads? Network { get; init; }

    /// <summary>
    /// Performs a write on the calling thread and returns null or its error. It saves two thread switches for a caller
    /// that would only wait.
    /// </summary>
    public Exception? Perform(LogWrite write)
    {
        SegmentFile? file = null;
        try
        {
            file = Acquire(write, out Exception? failure);
            if (file is not null)
            {
                Write(file.File, write);
            }

            return failure;
        }
        catch (Exception error)
        {
            lock (_lock)
            {
                return _failure ??= error;
            }
        }
        finally
        {
            Release(file);
        }
    }

    /// <summary>
    /// Performs a write on the calling thread, one at a time in this process: with many stores the thread pool would
    /// otherwise wait for the disk with all its threads.
    /// </summary>
    public bool TryPerform(LogWrite write, out Exception? failure)
    {
        failure = null;
        if (Interlocked.Exchange(ref _isPerforming, 1) == 1)
        {
            return false;
        }

        failure = Perform(write);
        Volatile.Write(ref _isPerforming, 0);
        return true;
    }

    /// <summary>Queues a write; returns at once.</summary>
    public void Submit(LogWrite write)
    {
        lock (_lock)
        {
            Invariant.Require(!_stopping);
            Invariant.Require(_waiting.Count < LogOptions.WritesInFlightMax);
            _waiting.Enqueue(write);
            if (_completing == this)
            {
                _completing = null;
            }
            else if (!_isDeferred && Network?.TryDefer(this) == true)
            {
                _isDeferred = true;
            }
            else if (_idle is [.., var idle])
            {
                _idle.RemoveAt(_idle.Count - 1);
                idle.Signal.Set();
            }
            else if (_writers.Count < _threads)
            {
                var writer = new Writer();
                _writers.Add(writer);
                LoopWorkers.Run(() => Run(writer));
            }
        }
    }

    /// <summary>Performs the deferred write, unless a writer thread has taken it.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        LogWrite? write;
        lock (_lock)
        {
            _waiting.TryDequeue(out write);
        }

        if (write is not null)
        {
            _completed(write, Perform(write));
        }

        _isDeferred = false;
    }

    /// <summary>Performs what is queued, then ends the threads and closes the files.</summary>
    public void Dispose()
    {
        List<Writer> writers;
        lock (_lock)
        {
            _stopping = true;
            writers = [.. _writers];
        }

        writers.ForEach(static writer => writer.Signal.Set());
        writers.ForEach(static writer => writer.Ended.WaitUntilSet());
        SpinWait.SpinUntil(() => !_isDeferred);
        foreach (SegmentFile file in _files.Values)
        {
            file.File.Dispose();
        }

        _files.Clear();
    }

    private void Run(Writer writer)
    {
        while (Take(writer) is { } write)
        {
            Exception? failure = Perform(write);
            _completing = this;
            _completed(write, failure);
            _completing = null;
        }

        writer.Ended.Set();
    }

    /// <summary>The next write, as soon as there is one; null when this thread is not needed any more.</summary>
    private LogWrite? Take(Writer writer)
    {
        bool isNeeded = true;
        while (true)
        {
            lock (_lock)
            {
                // After a wait that ended early or without a signal the writer is still in the list.
                _idle.Remove(writer);
                if (_waiting.TryDequeue(out LogWrite? write) || _stopping)
                {
                    return write;
                }

                if (!isNeeded)
                {
                    _writers.Remove(writer);
                    return null;
                }

                _idle.Add(writer);
            }

            isNeeded = writer.Signal.Wait(_idleTimeout);
        }
    }

    private void Write(IDiskFile file, LogWrite write)
    {
        long started = _observer is null ? 0 : Stopwatch.GetTimestamp();
        file.WriteDurable(write.Offset, write.Bytes);
        _observer?.LogWritten(write.Bytes.Length, Stopwatch.GetElapsedTime(started));
    }

    private SegmentFile? Acquire(LogWrite write, out Exception? failure)
    {
        lock (_lock)
        {
            failure = _failure;
            if (failure is not null)
            {
                return null;
            }

            if (!_files.TryGetValue(write.Segment, out SegmentFile? file))
            {
                file = new SegmentFile(write.Segment, _disk.Open(write.SegmentName, DiskOpenMode.Existing));
                _files.Add(write.Segment, file);
            }

            file.Users++;
            return file;
        }
    }

    private void Release(SegmentFile? file)
    {
        if (file is null)
        {
            return;
        }

        lock (_lock)
        {
            file.Users--;
            while (_files.Count > IdleFilesMax && FindSurplusLocked() is { } old)
            {
                _files.Remove(old.Segment);
                old.File.Dispose();
            }
        }
    }

    /// <summary>The oldest idle file, if there are too many.</summary>
    private SegmentFile? FindSurplusLocked()
    {
        SegmentFile? oldest = null;
        int idle = 0;
        foreach (SegmentFile file in _files.Values)
        {
            idle += file.Users == 0 ? 1 : 0;
            if (file.Users == 0 && (oldest is null || file.Segment < oldest.Segment))
            {
                oldest = file;
            }
        }

        return idle > IdleFilesMax ? oldest : null;
    }

    private sealed class Writer
    {
        public ThreadSignal Signal { get; } = new();

        public ThreadSignal Ended { get; } = new();
    }

    private sealed class SegmentFile(long segment, IDiskFile file)
    {
        public long Segment { get; } = segment;

        public IDiskFile File { get; } = file;

        public int Users { get; set; }
    }
}
