using Keelson.Base.Codec;
using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// Turns a moment of a continuous backup into a backup in etcd's format. That is then restored like any other, which
/// drops the former members and alarms.
/// </summary>
internal sealed class MomentRestore(BackupLocation location, RestoreOptions options, CancellationToken stop)
{
    private const long ProgressBytes = 64 << 20;

    /// <summary>A typed second means its end, and clocks differ a little.</summary>
    private static readonly TimeSpan AheadMax = TimeSpan.FromSeconds(5);

    private readonly HashSet<(TimelineName, PieceName)> _readable = [];
    private (long Done, long Total) _reported;

    /// <summary>Restores a continuous backup if the path is a directory, and otherwise a file.</summary>
    public static async ValueTask<RestoreResult> RunOnPathAsync(
        string path, string directory, RestoreOptions options, CancellationToken stop)
    {
        if (!Directory.Exists(path) && options is { AtTime: null, AtRevision: null })
        {
            return await SnapshotRestore.RunAsync(path, directory, options, stop);
        }

        if (!Directory.Exists(path))
        {
            throw new IOException($"{path} is not the directory of a continuous backup, which alone has moments");
        }

        return await new MomentRestore(BackupLocation.OfFolder(path), options, stop).RunAsync(directory);
    }

    /// <summary>Restores the moment as an embedded store.</summary>
    public async Task<RestoreResult> RunAsync(string directory) =>
        (await RunAsync(directory, file => SnapshotRestore.RunAsync(file, directory, options, stop))).Store;

    /// <exception cref="IOException">The names of the files or the key already rule the moment out.</exception>
    public void Check()
    {
        MomentChoice choice = Choose(location.ReadTimelines());
        var cipher = PieceCipher.Of(options.KeyFile);
        string? firstFault = null;
        while (choice.FindChain() is var (timeline, chain))
        {
            var files = new PieceFiles(location.Target, timeline.Name, cipher);
            if (files.Read(chain[0], new PooledBuffer()) is not { } fault)
            {
                return;
            }

            firstFault ??= $"{files.PlaceOf(chain[0])} {fault}";
            timeline.Exclude(chain[0]);
        }

        throw choice.Refuse(firstFault, (timeline, pieces) => FindUnreadable(timeline, pieces, cipher));
    }

    /// <summary>Restores the moment into a new or empty directory, completely or not at all.</summary>
    /// <param name="restore">Restores a file in etcd's format into that directory.</param>
    public async Task<(RestoredMoment Moment, RestoreResult Store)> RunAsync(
        string directory, Func<string, ValueTask<RestoreResult>> restore)
    {
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        SnapshotRestore.RequireEmpty(target);
        RestoreResult? store = null;
        RestoredMoment moment =
            await ExportAsync($"{SnapshotRestore.WorkPath(target)}-replay", async file => store = await restore(file));
        new TimelineNote(target).Write(moment.Timeline.Source);
        return (moment, store!);
    }

    /// <param name="work">A directory that is created and removed, also what an interrupted call left in it.</param>
    /// <param name="use">Gets the path of the file in etcd's format, which it may move away.</param>
    public async Task<RestoredMoment> ExportAsync(string work, Func<string, Task> use)
    {
        var cipher = PieceCipher.Of(options.KeyFile);
        string file = Path.Combine(work, SnapshotRestore.MomentName);
        SnapshotRestore.RequireOnlyLeftovers(work);
        using IOwnedDisk disk = RealDisk.OpenUnsynced(work);
        try
        {
            (ChainReplay replay, RestoredMoment moment) = await LoopWorkers.RunAsync(() => Replay(disk, cipher));
            using (replay)
            {
                await using FileStream output = File.Create(file);
                await replay.Finish(written => Report((1 + written) / 2)).WriteAsync(output, stop);
            }

            Array.ForEach([.. disk.List().Except([SnapshotRestore.MomentName])], disk.Delete);
            await use(file);
            return moment;
        }
        finally
        {
            SnapshotRestore.Remove(work, disk);
        }
    }

    /// <summary>Builds the moment's state. An older base or another member's files replace a damaged piece.</summary>
    /// <exception cref="IOException">The moment cannot be restored.</exception>
    public (ChainReplay Replay, RestoredMoment Moment) Replay(IDisk disk, PieceCipher cipher)
    {
        TimelineListing[] all = location.ReadTimelines();
        MomentChoice choice = Choose(all);
        List<string> faults = [];
        while (choice.FindChain() is var (timeline, chain))
        {
            SnapshotRestore.Clear(disk);
            ChainReplay? replay = new(disk, options) { RevisionMin = choice.RevisionMin };
            try
            {
                if (Add(replay, timeline, chain, cipher) is { } fault)
                {
                    faults.Add(fault);
                    continue;
                }

                long revision = replay.State.Revision.Value;
                long newest = all.Where(each => each.Name.Source == timeline.Name.Source)
                    .Max(static each => each.Moments[^1].Revision);
                RestoredMoment moment = new(timeline.Name, replay.Time, revision, newest - revision, replay.Attachment);
                (ChainReplay complete, replay) = (replay, null);
                return (complete, moment with { Faults = faults });
            }
            finally
            {
                replay?.Dispose();
            }
        }

        throw choice.Refuse(faults.FirstOrDefault(), (timeline, pieces) => FindUnreadable(timeline, pieces, cipher));
    }

    /// <summary>
    /// A time to come is mostly one of another zone, and would give the state after the accident. It only counts if the
    /// backup has it, because the store's clock was ahead of this one.
    /// </summary>
    private MomentChoice Choose(TimelineListing[] all)
    {
        var choice = new MomentChoice(location.Target.Place, all, options);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        DateTimeOffset last = all.SelectMany(static each => each.Moments).Max(static piece => piece.Time);
        if (options.AtTime is { } at && at != DateTimeOffset.MaxValue && at - now > AheadMax && at - last > AheadMax)
        {
            throw new IOException(
                $"{at:u} is yet to come: it is {now:u}, and the backup ends at {last:u}. Give the time with the offset "
                + "of your time zone, or give none for the last moment");
        }

        return choice;
    }

    private PieceName? FindUnreadable(TimelineListing timeline, PieceName[] pieces, PieceCipher cipher)
    {
        var files = new PieceFiles(location.Target, timeline.Name, cipher);
        PieceName[] untried = Array.FindAll(pieces, piece => !_readable.Contains((timeline.Name, piece)));
        foreach ((PieceName piece, string? fault, PooledBuffer plain) in files.ReadAll(untried))
        {
            stop.ThrowIfCancellationRequested();
            plain.Release();
            if (fault is not null)
            {
                return piece;
            }

            _readable.Add((timeline.Name, piece));
        }

        return null;
    }

    /// <summary>Returns what is wrong with the first unusable piece, which it excludes from the timeline.</summary>
    private string? Add(ChainReplay replay, TimelineListing timeline, List<PieceName> chain, PieceCipher cipher)
    {
        var files = new PieceFiles(location.Target, timeline.Name, cipher);
        PieceName[] pieces = [.. chain[0].ListParts(), .. chain[1..]];
        _reported = (0, pieces.Sum(timeline.BytesOf));
        double done = 0;
        foreach ((PieceName piece, string? unreadable, PooledBuffer plain) in files.ReadAll(pieces))
        {
            stop.ThrowIfCancellationRequested();
            replay.IsLastPiece = piece == pieces[^1];
            if ((unreadable ?? replay.Add(piece, plain.Written)) is { } fault)
            {
                timeline.Exclude(piece);
                return $"{files.PlaceOf(piece)} {fault}";
            }

            plain.Release();
            _readable.Add((timeline.Name, piece));
            done += timeline.BytesOf(piece);
            Report(done / _reported.Total / 2);
        }

        return null;
    }

    /// <param name="share">Replaying counts as the first half, and writing the file as the second.</param>
    private void Report(double share)
    {
        if ((share * _reported.Total) - _reported.Done >= ProgressBytes)
        {
            _reported.Done = (long)(share * _reported.Total);
            options.Progress?.Report(_reported);
        }
    }
}
