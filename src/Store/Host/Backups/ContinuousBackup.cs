using Keelson.Store.Host.Engine;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// A store's running continuous backup (docs/decisions/0035-back-up-the-log-from-every-member.md). Its owner opens the
/// store with <see cref="Feed"/>, and calls <see cref="Start"/> when the store has all that it ever acknowledged.
/// </summary>
internal sealed class ContinuousBackup
{
    private readonly BackupContext _context;
    private readonly BackupThread _changes;
    private readonly BackupThread _bases;
    private int _isRunning;

    /// <param name="directory">The store's; null for one in memory.</param>
    /// <param name="findEngine">See <see cref="BackupContext.FindEngine"/>.</param>
    /// <exception cref="IOException">The key cannot be used.</exception>
    public ContinuousBackup(StoreOptions store, string? directory, Func<StoreEngine?> findEngine, Action<string> warn)
    {
        ContinuousBackupOptions options = store.ContinuousBackup!;
        string? keyFile = options.KeyFile is null ? null : Path.GetFullPath(options.KeyFile);
        // A bad key is refused now, and not only logged.
        _ = PieceCipher.Of(keyFile);
        (_changes, _bases) = (new BackupThread(options.Interval, warn), new BackupThread(options.Interval, warn));
        var clock = new SystemClock();
        var feed = new BatchFeed(clock, options.PieceBytes, store.WaitingBytesMax, Wake);
        _context = new(options, options.Target ?? new FolderTarget(options.Directory), feed, clock, new SystemRandom())
        {
            FindEngine = findEngine,
            ReadKey = () => PieceCipher.Of(keyFile),
            Note = new TimelineNote(directory is null ? null : Path.GetFullPath(directory)),
            Warn = warn,
        };
    }

    public BatchFeed Feed => _context.Feed;

    public string Place => _context.Target.Place;

    public ContinuousBackupStatus Status => new(Feed.Lag, _changes.Error ?? _bases.Error);

    /// <param name="source">See <see cref="BackupContext.Source"/>.</param>
    /// <param name="readAttachment">See <see cref="PieceFiles.AttachmentField"/>.</param>
    public void Start(string? source = null, Func<byte[]>? readAttachment = null)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
        {
            return;
        }

        BackupContext context =
            _context with { Source = source, ReadAttachment = readAttachment ?? _context.ReadAttachment };
        var shipper = new ChangeShipper(context);
        var keeper = new TimelineKeeper(context, shipper);
        _bases.Start(_ => keeper.Step(), () => !keeper.HasFailed, keeper);
        _changes.Start(shipper.Step, static () => true, resources: null);
    }

    /// <summary>Called before the store closes. A program that runs only briefly would never get a base.</summary>
    public void FinishBase() => _bases.Stop();

    /// <summary>Called after the store has closed.</summary>
    public void FinishChanges()
    {
        _changes.Stop();
        if (Interlocked.Exchange(ref _isRunning, 0) == 1 && Status is { Lag.Ticks: > 0 } status)
        {
            _context.Warn(
                $"it lacks the writes of the last {Math.Ceiling(status.Lag.TotalSeconds)} s until the next start: "
                + (status.Error ?? "the stop did not wait any longer"));
        }
    }

    private void Wake()
    {
        _changes.Wake();
        _bases.Wake();
    }
}
