namespace Keelson.Store.Host.Backups;

/// <summary>The loop of a continuous backup that writes the changes. No base or listing holds it up.</summary>
internal sealed class ChangeShipper(BackupContext context)
{
    /// <summary>With the usual interval, these span several listings of the timeline.</summary>
    private const int RememberedMax = 1024;

    private readonly Lock _lock = new();

    /// <summary>The last pieces that this run has tried to write, the oldest first.</summary>
    private readonly List<PieceName> _offered = [];

    private volatile PieceFiles? _files;
    private long _shipped;
    private long _newestBase;
    private long _cutAt;
    private byte[] _lastRead = [];
    private (byte[]? Bytes, long Index) _attached;

    /// <summary>The timeline, with the key of all changes from now on; null until it is chosen.</summary>
    public PieceFiles? Files => _files;

    /// <summary>The last entry that was written. Any thread.</summary>
    public long Shipped => Volatile.Read(ref _shipped);

    /// <summary>Any thread. A piece that is being written still goes to the former timeline.</summary>
    public void Begin(PieceFiles files, long shipped)
    {
        lock (_lock)
        {
            Volatile.Write(ref _shipped, shipped);
            _files = files;
        }
    }

    /// <summary>Whether some of these changes, which are all later than this run's start, are not its own.</summary>
    public bool HasForeign(IEnumerable<PieceName> listed)
    {
        lock (_lock)
        {
            long first = _offered.Count < RememberedMax ? 0 : _offered[0].Index;
            HashSet<string> own = [.. _offered.Select(static piece => $"{piece}")];
            return listed.Any(
                piece => piece.Kind == PieceKind.Changes && piece.Index >= first && !own.Contains($"{piece}"));
        }
    }

    /// <summary>
    /// Called before a base reads its attachment. A restore from that base skips the pieces before it, so the next
    /// piece has to repeat theirs.
    /// </summary>
    public void AnnounceBase(long index) => Volatile.Write(ref _newestBase, index);

    /// <summary>Writes at most one piece, and returns how long to sleep unless woken.</summary>
    public TimeSpan Step(bool isStopping)
    {
        long now = context.Clock.MonotonicMilliseconds;
        if (now >= _cutAt || isStopping)
        {
            _cutAt = now + (long)context.Options.Interval.TotalMilliseconds;
            context.Feed.Cut(isStopping);
        }

        Attach();
        if (_files is not null)
        {
            PieceCipher cipher = context.ReadKey();
            lock (_lock)
            {
                _files = _files with { Cipher = cipher };
            }

            if (context.Feed.Take() is { } changes)
            {
                Ship(_files, changes);
                context.Feed.Release();
                return TimeSpan.Zero;
            }
        }

        return TimeSpan.FromMilliseconds(_cutAt - now);
    }

    /// <summary>The attachment is read after the batches, because a key is in its file before it is used.</summary>
    private void Attach()
    {
        if (context.Feed.ListUnattached() is not [_, ..] pieces)
        {
            return;
        }

        byte[] read = context.ReadAttachment();
        if (!read.AsSpan().SequenceEqual(_lastRead))
        {
            _lastRead = read;
        }

        Array.ForEach(pieces, changes => changes.Attachment = _lastRead);
    }

    private void Ship(PieceFiles files, PendingChanges changes)
    {
        if (changes.Name.Index <= _shipped)
        {
            // A start replays entries that the last run has written.
            return;
        }

        Remember(changes.Name);
        int length = changes.Records.Length;
        bool attaches = changes.Attachment != _attached.Bytes || _attached.Index <= Volatile.Read(ref _newestBase);
        try
        {
            changes.Records.Bytes(PieceFiles.AttachmentField, attaches ? changes.Attachment : []);
            files.Write(changes.Name, changes.Records.Written);
        }
        finally
        {
            changes.Records.Truncate(length);
        }

        Volatile.Write(ref _shipped, changes.Name.Index);
        if (attaches)
        {
            _attached = (changes.Attachment, _shipped);
        }
    }

    private void Remember(PieceName piece)
    {
        lock (_lock)
        {
            if (_offered.LastOrDefault() != piece)
            {
                _offered.Add(piece);
                _offered.RemoveRange(0, Math.Max(0, _offered.Count - RememberedMax));
            }
        }
    }
}
