namespace Keelson.Store.Host.Continuous;

/// <summary>The loop of a continuous backup that writes the changes. No base or listing holds it up.</summary>
internal sealed class ChangeShipper(BackupContext context)
{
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

    public void Begin(PieceFiles files, long shipped)
    {
        _shipped = shipped;
        _files = files;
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
        if (_files is { } files)
        {
            _files = files = files with { Cipher = context.ReadKey() };
            if (context.Feed.Take() is { } changes)
            {
                Ship(files, changes);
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
}
