using Keelson.Base.Codec;
using Keelson.Store.CatchUp;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Host.Continuous;

/// <summary>
/// The loop of a continuous backup that chooses the timeline, writes its bases, checks that nothing is missing from it,
/// and prunes it. It touches no other timeline.
/// </summary>
internal sealed class TimelineKeeper(BackupContext context, ChangeShipper shipper) : IDisposable
{
    /// <summary>A restore replays at most this many times the store's size.</summary>
    private const int ChangesPerBase = 4;

    private const long ChangeBytesMin = 1L << 30;

    /// <summary>A base that waits for its target keeps compacted versions from being freed.</summary>
    private const int AttemptsPerPart = 5;

    /// <summary>With the usual interval, the timeline is listed every 15 minutes.</summary>
    private const int IntervalsPerListing = 180;

    /// <summary>With the usual interval, a base that found no room is tried again after five minutes.</summary>
    private const int IntervalsWithoutRoom = 60;

    private Queue<PieceName> _unneeded = new();
    private BaseUpload? _upload;
    private (PieceName? Name, ulong KeyId, long FeedBytes) _base;
    private long _listAt;
    private long _uploadAt;
    private int _attempts;
    private int _losses;
    private long _lackingBytes;
    private bool _wantsBase;
    private bool _hasMadeRoom;

    /// <summary>Whether the last base has failed, and no other has been written since.</summary>
    public bool HasFailedBase => _uploadAt != 0;

    private long Now => context.Clock.MonotonicMilliseconds;

    /// <summary>Does a little work, and returns how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        if (shipper.Files is not { } files)
        {
            Begin();
            return TimeSpan.Zero;
        }

        if (_base.Name is not null && _base.KeyId != files.Cipher.KeyId)
        {
            // No single key opens the base and the changes after it.
            context.Feed.ReportGap(0, TimeSpan.Zero);
            _base = default;
        }

        if (!_hasMadeRoom)
        {
            _lackingBytes = Math.Max(_lackingBytes, context.Target.LackingBytes);
        }

        if (_upload is not null)
        {
            Upload(_upload);
        }
        else if (Now >= _listAt || _lackingBytes > 0 || _losses != context.Target.Losses)
        {
            Review(files);
        }
        else if (!TryBeginBase(files) && !TryRemove(files))
        {
            return context.Options.Interval;
        }

        return TimeSpan.Zero;
    }

    public void Dispose()
    {
        _upload?.Dispose();
        _upload = null;
    }

    private long After(int intervals) => Now + (intervals * (long)context.Options.Interval.TotalMilliseconds);

    private void Begin()
    {
        PieceCipher cipher = context.ReadKey();
        string source = context.Source ?? context.Note.FindSource() ?? $"{context.Random.Next():x16}";
        if (context.Note.FindTimeline() is { } own && own.Source == source)
        {
            var timeline = TimelineListing.Read(context.Target, own);
            if (timeline.Moments is not [.., var last] || !context.Feed.Contradicts(last))
            {
                Resume(timeline, new PieceFiles(context.Target, own, cipher));
                return;
            }

            context.Warn(
                $"{context.Target.Place}/{own} has writes that this store lacks, as after a disk was set back. That "
                + "timeline stays until you delete it, and a new one begins");
        }

        var name = new TimelineName(source, context.Clock.Now, $"{context.Random.Next() >> 32:x8}");
        context.Note.Write($"{name}");
        shipper.Begin(new PieceFiles(context.Target, name, cipher), shipped: 0);
    }

    /// <summary>The last run may have had another key, or ended before it had read its last pieces back.</summary>
    private void Resume(TimelineListing timeline, PieceFiles files)
    {
        if (timeline.Bases is not [.., var start])
        {
            shipper.Begin(files, shipped: 0);
            return;
        }

        PieceName end = timeline.Follow(start)[^1];
        var plain = new PooledBuffer();
        bool isReadable = files.Read(start, plain) is null && files.Read(end, plain) is null;
        plain.Release();
        context.Feed.ReportGap(end.Index, context.Clock.Now - end.Time);
        if (isReadable)
        {
            _base = (start, files.Cipher.KeyId, 0);
            context.Feed.ReportRestorable(end.Index);
        }

        shipper.Begin(files, timeline.Moments.LastOrDefault(IsShipped)?.Index ?? 0);

        bool IsShipped(PieceName piece) => piece.Kind == PieceKind.Changes && piece.Index <= end.Index;
    }

    private void Review(PieceFiles files)
    {
        long shipped = Math.Max(shipper.Shipped, _base.Name?.Index ?? 0);
        int losses = context.Target.Losses;
        var timeline = TimelineListing.Read(context.Target, files.Name);
        _losses = losses;
        PieceName? newest = timeline.Bases.LastOrDefault();
        PieceName? end = newest is null ? null : timeline.Follow(newest)[^1];
        if (context.Feed.GapEnd is null && (end is null || end.Index < shipped))
        {
            context.Warn($"files are missing from {context.Target.Place}/{files.Name}; a new base is written");
            context.Feed.ReportGap(shipped, context.Clock.Now - (end?.Time ?? files.Name.Begun));
        }

        DateTimeOffset now = context.Clock.Now;
        TimeSpan retention = TimeSpan.FromTicks(Math.Min(context.Options.Retention.Ticks, now.UtcTicks));
        PieceName? oldest = timeline.FindOldestNeeded(now - retention);
        _hasMadeRoom = _lackingBytes > 0;
        if (_hasMadeRoom && FindStartWithRoom(timeline) is { } start && start.Index > (oldest?.Index ?? -1))
        {
            context.Warn($"{context.Target.Place} is full, so the moments before {start.Time:u} are removed early");
            oldest = start;
        }

        _unneeded = new Queue<PieceName>(timeline.ListUnneeded(oldest));
        (_listAt, _lackingBytes) = (After(_hasMadeRoom ? IntervalsWithoutRoom : IntervalsPerListing), 0);
    }

    /// <summary>
    /// The oldest base before which there is enough to remove; null if none has, as when others have filled the disk.
    /// If the changes after the newest base would be enough, it asks for another.
    /// </summary>
    private PieceName? FindStartWithRoom(TimelineListing timeline)
    {
        bool AreEnough(IEnumerable<PieceName> pieces) => pieces.Sum(timeline.BytesOf) >= _lackingBytes;
        PieceName? start = timeline.Bases.Skip(1).FirstOrDefault(each => AreEnough(timeline.ListUnneeded(each)));
        _wantsBase = start is null && timeline.Bases is [.., var newest] && AreEnough(timeline.Follow(newest)[1..]);
        return start;
    }

    private bool TryRemove(PieceFiles files)
    {
        if (!_unneeded.TryPeek(out PieceName? piece))
        {
            return false;
        }

        files.Delete(piece);
        _unneeded.Dequeue();
        return true;
    }

    private bool TryBeginBase(PieceFiles files)
    {
        if (Now < _uploadAt || context.FindEngine() is not { } engine || !IsBaseDue(engine))
        {
            return false;
        }

        StateSource source = engine.SendState(StatePosition.Start);
        shipper.AnnounceBase(source.State.AppliedIndex.Value);
        (_upload, _attempts) = (new BaseUpload(context, files, source), 0);
        return true;
    }

    private bool IsBaseDue(StoreEngine engine)
    {
        if (context.Feed.GapEnd is { } gapEnd)
        {
            return engine.State.Whole.AppliedIndex.Value >= gapEnd;
        }

        // A base from the future was written while the clock was wrong.
        TimeSpan age = (context.Clock.Now - _base.Name!.Time).Duration();
        bool isOld = age >= context.Options.Retention / TimelineListing.BasesPerRetention;
        long changeBytes = context.Feed.TotalBytes - _base.FeedBytes;
        return _wantsBase || (isOld && context.Feed.HasWritesAfter(_base.Name))
            || changeBytes >= Math.Max(ChangeBytesMin, ChangesPerBase * engine.BytesInUse);
    }

    private void Upload(BaseUpload upload)
    {
        try
        {
            _attempts++;
            bool isComplete = upload.Step();
            _attempts = 0;
            if (!isComplete)
            {
                return;
            }
        }
        catch when (!upload.HasUnsentPart || _attempts >= AttemptsPerPart || context.Target.LackingBytes > 0)
        {
            // The next listing finds the parts that were written, and they are removed before the next attempt.
            _lackingBytes = context.Target.LackingBytes;
            (_listAt, _uploadAt) = (0, After(_lackingBytes > 0 ? IntervalsWithoutRoom : 2));
            Dispose();
            throw;
        }

        _base = (upload.Name, upload.KeyId, context.Feed.TotalBytes);
        if (upload.KeyId == shipper.Files!.Cipher.KeyId)
        {
            context.Feed.ReportRestorable(upload.Name.Index);
        }

        (_listAt, _uploadAt, _wantsBase) = (0, 0, false);
        Dispose();
    }
}
