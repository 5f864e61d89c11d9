using Keelson.Base.Codec;
using Keelson.Store.CatchUp;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// The loop of a continuous backup that chooses the timeline, writes its bases, and checks that nothing is missing
/// from it. It touches no other timeline.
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

    private const int IntervalsWhileUnlisted = 12;
    private const int IntervalsAfterFailureMin = 2;

    private readonly TimelinePruner _pruner = new(context);
    private readonly PlainPieces _plain = new();
    private BaseUpload? _upload;
    private (PieceName? Name, ulong KeyId, long FeedBytes) _base;

    /// <summary>The last entry that the timeline had when this run took it up.</summary>
    private long _inherited;

    private long _listAt;
    private long _uploadAt;
    private int _attempts;
    private int _intervalsAfterFailure = IntervalsAfterFailureMin;
    private int _losses;
    private long _lackingBytes;
    private bool _hasSoughtRoom;

    /// <summary>Whether a base or a removal has failed, and is still to be done.</summary>
    public bool HasFailed => _uploadAt != 0 || _pruner.HasFailed;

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

        if (!_hasSoughtRoom)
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
        else if (!TryBeginBase(files) && !_pruner.TryRemove(files) && !_plain.TryEncrypt(files))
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

    private string CreateSource() => $"{context.Random.Next():x16}";

    private void Begin()
    {
        PieceCipher cipher = context.ReadKey();
        string source = context.Source ?? context.Note.FindSource() ?? CreateSource();
        if (context.Note.FindTimeline() is { } own && own.Source == source)
        {
            var timeline = TimelineListing.Read(context.Target, own);
            if (timeline.Moments is not [.., var last] || !context.Feed.Contradicts(last))
            {
                Resume(timeline, new PieceFiles(context.Target, own, cipher));
                return;
            }

            context.Warn(
                $"{context.Target.Place}/{own} has writes that this store lacks, as after a disk was rolled back. That "
                + "timeline stays until you delete it, and a new one begins");
        }

        BeginNew(source, cipher);
    }

    private void BeginNew(string source, PieceCipher cipher)
    {
        var name = new TimelineName(source, context.Clock.Now, $"{context.Random.Next() >> 32:x8}");
        context.Note.Write($"{name}");
        (_base, _inherited) = (default, 0);
        context.Feed.ReportGap(0, TimeSpan.Zero);
        shipper.Begin(new PieceFiles(context.Target, name, cipher), shipped: 0);
    }

    /// <summary>The last run may have had another key, or ended before it had read its last pieces back.</summary>
    private void Resume(TimelineListing timeline, PieceFiles files)
    {
        _inherited = timeline.Moments.LastOrDefault()?.Index ?? 0;
        _plain.Plan(files, timeline);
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
        if (shipper.HasForeign(timeline.Moments.Where(piece => piece.Index > _inherited)))
        {
            context.Warn(
                $"a copy of this store also writes to {context.Target.Place}/{files.Name}. That timeline stays until "
                + "you delete it, and a new one begins. Give the copy a folder of its own");
            _listAt = 0;
            BeginNew(context.Source ?? CreateSource(), files.Cipher);
            return;
        }

        PieceName? newest = timeline.Bases.LastOrDefault();
        PieceName? end = newest is null ? null : timeline.Follow(newest)[^1];
        RequireListed(timeline, files);
        if (context.Feed.GapEnd is null && (end is null || end.Index < shipped))
        {
            context.Warn($"files are missing from {context.Target.Place}/{files.Name}; a new base is written");
            context.Feed.ReportGap(shipped, context.Clock.Now - (end?.Time ?? files.Name.Begun));
        }

        _pruner.Plan(timeline, _lackingBytes);
        _hasSoughtRoom = _lackingBytes > 0;
        (_listAt, _lackingBytes) = (context.After(_hasSoughtRoom ? IntervalsWithoutRoom : IntervalsPerListing), 0);
    }

    /// <summary>No restore would find a base that exists and is not listed, and another would not help.</summary>
    private void RequireListed(TimelineListing timeline, PieceFiles files)
    {
        if (_base.Name is { } own && !timeline.Moments.Any(piece => piece.Index == own.Index)
            && files.Read(own, new PooledBuffer()) is null)
        {
            context.Feed.ReportGap(own.Index, context.Clock.Now - own.Time);
            (_listAt, _lackingBytes) = (context.After(IntervalsWhileUnlisted), 0);
            _uploadAt = context.After(IntervalsWhileUnlisted + 1);
            throw new IOException(
                $"{files.PlaceOf(own)} can be read, but is not listed. Use a folder without // or ./ in its name");
        }
    }

    private bool TryBeginBase(PieceFiles files)
    {
        if (Now < _uploadAt || context.FindEngine() is not { } engine)
        {
            return false;
        }

        if (!IsBaseDue(engine))
        {
            _uploadAt = 0;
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
        return _pruner.WantsBase || (isOld && context.Feed.HasWritesAfter(_base.Name))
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
            _listAt = 0;
            _uploadAt = context.After(_lackingBytes > 0 ? IntervalsWithoutRoom : _intervalsAfterFailure);
            if (upload.Name.Number > 0)
            {
                // Each attempt sends those parts again.
                _intervalsAfterFailure = Math.Min(2 * _intervalsAfterFailure, IntervalsPerListing);
            }

            Dispose();
            throw;
        }

        _base = (upload.Name, upload.KeyId, context.Feed.TotalBytes);
        if (upload.KeyId == shipper.Files!.Cipher.KeyId)
        {
            context.Feed.ReportRestorable(upload.Name.Index);
        }

        (_listAt, _uploadAt, _intervalsAfterFailure) = (0, 0, IntervalsAfterFailureMin);
        Dispose();
    }
}
