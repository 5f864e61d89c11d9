namespace Keelson.Store.Host.Backups;

/// <summary>Removes from a store's own timeline what no kept moment needs, and earlier if the target is full.</summary>
internal sealed class TimelinePruner(BackupContext context)
{
    /// <summary>With the usual interval, a removal that was refused is tried again after a minute.</summary>
    private const int IntervalsAfterRefusal = 12;

    private Queue<PieceName> _unneeded = new();
    private long _removeAt;

    /// <summary>Whether the last removal has failed, and is still to be done.</summary>
    public bool HasFailed => _removeAt != 0 && _unneeded.Count > 0;

    /// <summary>Whether enough room can be made, but only once there is a new base.</summary>
    public bool WantsBase { get; private set; }

    /// <param name="lackingBytes">How much more room the target needs; 0 if it has enough.</param>
    public void Plan(TimelineListing timeline, long lackingBytes)
    {
        DateTimeOffset now = context.Clock.Now;
        TimeSpan retention = TimeSpan.FromTicks(Math.Min(context.Options.Retention.Ticks, now.UtcTicks));
        PieceName? oldest = timeline.FindOldestNeeded(now - retention);
        WantsBase = false;
        if (lackingBytes > 0 && FindStartWithRoom(timeline, lackingBytes) is { } start
            && start.Index > (oldest?.Index ?? -1))
        {
            context.Warn($"{context.Target.Place} is full, so the moments before {start.Time:u} are removed early");
            oldest = start;
        }

        _unneeded = new Queue<PieceName>(timeline.ListUnneeded(oldest));
    }

    /// <summary>Removes one piece; false if there is nothing to do now.</summary>
    public bool TryRemove(PieceFiles files)
    {
        if (context.Clock.MonotonicMilliseconds < _removeAt || !_unneeded.TryPeek(out PieceName? piece))
        {
            return false;
        }

        _removeAt = context.After(IntervalsAfterRefusal);
        files.Delete(piece);
        _removeAt = 0;
        _unneeded.Dequeue();
        return true;
    }

    /// <summary>
    /// The oldest base before which there is enough to remove; null if none has, as when others have filled the disk.
    /// </summary>
    private PieceName? FindStartWithRoom(TimelineListing timeline, long lackingBytes)
    {
        bool AreEnough(IEnumerable<PieceName> pieces) => pieces.Sum(timeline.BytesOf) >= lackingBytes;
        PieceName? start = timeline.Bases.Skip(1).FirstOrDefault(each => AreEnough(timeline.ListUnneeded(each)));
        WantsBase = start is null && timeline.Bases is [.., var newest] && AreEnough(timeline.Follow(newest)[1..]);
        return start;
    }
}
