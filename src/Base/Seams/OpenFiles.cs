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
/// <param name="openMax">Files kept open.</param>
/// <param name="numberOf">The segment's number, different for each file.</param>
/// <param name="open">Opens its file.</param>
internal sealed class OpenFiles<TSegment>(int openMax, Func<TSegment, ulong> numberOf, Func<TSegment, IDiskFile> open)
    : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, SharedHandle> _open = [];
    private readonly LinkedList<SharedHandle> _idle = [];

    /// <summary>Reads until <paramref name="destination"/> is full or the file ends; returns the bytes read.</summary>
    public int Read(TSegment segment, long offset, Span<byte> destination)
    {
        SharedHandle file = Rent(segment);
        try
        {
            return file.Handle.Read(offset, destination);
        }
        finally
        {
            Return(file);
        }
    }

    /// <summary>The file's length in bytes.</summary>
    public long Length(TSegment segment)
    {
        SharedHandle file = Rent(segment);
        try
        {
            return file.Handle.Length;
        }
        finally
        {
            Return(file);
        }
    }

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

        IDiskFile handle = open(segment);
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

    private sealed class SharedHandle
    {
        public SharedHandle(ulong number, IDiskFile handle)
        {
            Number = number;
            Handle = handle;
            IdleNode = new LinkedListNode<SharedHandle>(this);
        }

        public ulong Number { get; }

        public IDiskFile Handle { get; }

        /// <summary>Its node in the list of idle files while it is not being read.</summary>
        public LinkedListNode<SharedHandle> IdleNode { get; }

        public int Users { get; set; }

        public bool IsForgotten { get; set; }
    }
}
