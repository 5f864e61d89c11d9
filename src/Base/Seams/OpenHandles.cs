namespace Keelson.Base.Seams;

/// <summary>
/// Segment files open for reading: at most <paramref name="openMax"/> plus those being read right now. Of the idle
/// ones, the least recently used is closed.
/// </summary>
/// <remarks>
/// Promises: a file is closed only when nobody reads it. Any thread; files are opened outside the lock, so that readers
/// of open ones do not wait.
/// </remarks>
/// <typeparam name="TSegment">The type by which the caller identifies a file.</typeparam>
/// <typeparam name="TFile">An open file, with whatever lives as long as it.</typeparam>
/// <param name="openMax">Files kept open.</param>
/// <param name="numberOf">The segment's number, different for each file.</param>
/// <param name="open">Opens its file.</param>
internal sealed class OpenHandles<TSegment, TFile>(
    int openMax, Func<TSegment, ulong> numberOf, Func<TSegment, TFile> open) : IDisposable
    where TFile : class, IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, SharedHandle> _open = [];
    private readonly LinkedList<SharedHandle> _idle = [];

    /// <summary>The segment's file, which stays open until the result is disposed.</summary>
    public HeldFile Hold(TSegment segment) => new(this, Rent(segment));

    /// <summary>Closes a reclaimed file, so that its disk space is freed. No new read of it may start.</summary>
    public void Close(ulong number)
    {
        lock (_lock)
        {
            if (_open.Remove(number, out SharedHandle? file))
            {
                file.IsForgotten = true;
                CloseUnreadLocked(file);
            }
        }
    }

    /// <summary>Closes all files; no reader may be inside.</summary>
    public void Dispose()
    {
        foreach (SharedHandle file in _open.Values)
        {
            Invariant.Require(file.Users == 0);
            file.Handle.Dispose();
        }

        _open.Clear();
        _idle.Clear();
    }

    private SharedHandle Rent(TSegment segment)
    {
        ulong number = numberOf(segment);
        lock (_lock)
        {
            if (_open.TryGetValue(number, out SharedHandle? file))
            {
                return TakeLocked(file);
            }
        }

        TFile handle = open(segment);
        lock (_lock)
        {
            if (_open.TryGetValue(number, out SharedHandle? other))
            {
                handle.Dispose();
                return TakeLocked(other);
            }

            var file = new SharedHandle(number, handle);
            _open.Add(number, file);
            return TakeLocked(file);
        }
    }

    private SharedHandle TakeLocked(SharedHandle file)
    {
        if (file.Users++ == 0 && file.IdleNode.List is not null)
        {
            _idle.Remove(file.IdleNode);
        }

        return file;
    }

    private void Return(SharedHandle file)
    {
        lock (_lock)
        {
            if (--file.Users > 0)
            {
                return;
            }

            _idle.AddLast(file.IdleNode);
            if (file.IsForgotten)
            {
                CloseUnreadLocked(file);
            }

            while (_open.Count > openMax && _idle.First is { } oldest)
            {
                _open.Remove(oldest.Value.Number);
                CloseUnreadLocked(oldest.Value);
            }
        }
    }

    private void CloseUnreadLocked(SharedHandle file)
    {
        if (file.IdleNode.List is not null)
        {
            _idle.Remove(file.IdleNode);
            file.Handle.Dispose();
        }
    }

    /// <summary>A file that is being read.</summary>
    internal readonly ref struct HeldFile(OpenHandles<TSegment, TFile> files, SharedHandle handle)
    {
        public TFile File => handle.Handle;

        public void Dispose() => files.Return(handle);
    }

    internal sealed class SharedHandle
    {
        public SharedHandle(ulong number, TFile handle)
        {
            Number = number;
            Handle = handle;
            IdleNode = new LinkedListNode<SharedHandle>(this);
        }

        public ulong Number { get; }

        public TFile Handle { get; }

        /// <summary>Its node in the list of idle files while it is not being read.</summary>
        public LinkedListNode<SharedHandle> IdleNode { get; }

        public int Users { get; set; }

        public bool IsForgotten { get; set; }
    }
}
