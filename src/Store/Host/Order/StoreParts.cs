using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Order;

/// <summary>
/// An opened store without threads: pages, history, state machine and log. Opening loads the newest valid root and
/// replays the log after it, so the time depends on the log since the last checkpoint and not on the size of the
/// database.
/// </summary>
internal sealed class StoreParts : IDisposable
{
    /// <summary>
    /// The gap in segment numbers between this store and one that is built in the same directory: more than this store
    /// can use meanwhile.
    /// </summary>
    private const int SegmentsBeside = 1 << 16;

    private readonly Lock _removal = new();
    private readonly int _firstTreeSegment;
    private volatile bool _keepsUnnamedFiles;
    private volatile bool _hasBuiltBeside;
    private long _spilledBytes;

    private StoreParts(
        IDisk disk,
        StoreOptions options,
        IReadOnlyList<RootRecord> roots,
        HistoryState history,
        int firstTreeSegment)
    {
        _firstTreeSegment = firstTreeSegment;
        Disk = disk;
        Roots = roots;
        Tuning = options.Tuning;
        Observer = options.Observer;
        Epochs = new EpochGate();
        Pages = new PageStore(PageOptions(options) with { FirstSegment = firstTreeSegment }, Epochs, disk);
        State = roots.Count == 0 ? StoreState.Empty : roots[0].OpenTrees(Pages);
        LastInheritedSegment = Pages.LastSegment;
        History = new HistoryStore(HistoryOptions(options), Epochs, disk, history);
        if (roots is [{ IsCompressing: true }, ..])
        {
            History.BeginCompressing();
        }

        Machine = new StateMachine(Pages, History, State) { ResponseBytesMax = options.Tuning.ResponseBytesMax };
        Machine.LargeDeletions.HeldBytesMax = 2 * LeafBytesDue;
    }

    public IDisk Disk { get; }

    public EngineTuning Tuning { get; }

    /// <summary>Notified of durations and counts; optional.</summary>
    public IStoreObserver? Observer { get; }

    /// <summary>The valid root slots, newest first.</summary>
    public IReadOnlyList<RootRecord> Roots { get; }

    public EpochGate Epochs { get; }

    public PageStore Pages { get; }

    public HistoryStore History { get; }

    public StateMachine Machine { get; }

    /// <summary>
    /// So many bytes of changed leaves make a checkpoint due: half of the cache, unless that is so small that writes
    /// would mostly wait for checkpoints. Patches take a quarter of the cache, and make checkpoints cheap.
    /// </summary>
    public long LeafBytesDue
    {
        get
        {
            long half = Pages.Options.ResidentBytesMax / 2;
            long besidePatches = half / 2;
            return Math.Max(Pages.PatchBytes > 0 ? besidePatches : half, Tuning.LeafBytesDueMin);
        }
    }

    /// <summary>The state after replay.</summary>
    public StoreState State { get; private set; }

    /// <summary>Whether the replay has removed the files that no root names, and may have written new ones.</summary>
    public bool HasSpilledInReplay => _spilledBytes > 0;

    /// <summary><see cref="StateMachine.CopiedLeafBytes"/> at the replay's last spill.</summary>
    public long SpilledLeafBytes { get; private set; }

    /// <summary><see cref="LargeDeletions.WrittenBytes"/> at the replay's last spill.</summary>
    public long SpilledDeletionBytes { get; private set; }

    /// <summary>The last tree segment of <see cref="Roots"/>. This store writes only to later ones.</summary>
    public int LastInheritedSegment { get; }

    /// <summary>The log, positioned after the last entry.</summary>
    public LogAppender Log { get; private set; } = null!;

    /// <summary>
    /// Set while another state is built in this directory: files that no root refers to may belong to it. Any thread.
    /// </summary>
    public bool KeepsUnnamedFiles
    {
        get => _keepsUnnamedFiles;
        set => _keepsUnnamedFiles = value;
    }

    /// <summary>Whether the files of a discarded state wait for their removal. Any thread.</summary>
    public bool HasDiscardedFiles => _hasBuiltBeside && !KeepsUnnamedFiles;

    /// <summary>The first segment numbers for a store that is built in the same directory.</summary>
    public SegmentNumbers NumbersBeside =>
        new(History.NextSegment + SegmentsBeside, Math.Max(Pages.LastSegment, _firstTreeSegment - 1) + SegmentsBeside);

    /// <summary>The result of the log's recovery, for the order to continue from.</summary>
    public LogRecovery Recovered { get; private set; } = null!;

    /// <summary>Opens a store. The disk is closed with it, also when opening fails.</summary>
    /// <param name="trySpill">
    /// Moves the replayed changes from memory to disk, unless that is full. Without it they all stay in memory.
    /// </param>
    /// <exception cref="StoreDamageException">Data that was durable is damaged; no data was changed.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote it; no data was changed.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static StoreParts Open(
        IDisk disk,
        StoreOptions options,
        IRandom random,
        IOrdering? ordering = null,
        Predicate<StoreParts>? trySpill = null)
    {
        StoreParts? parts = null;
        try
        {
            IdentityHeader.RefuseNewer(disk);
            parts = OpenNewestRoot(disk, options);
            parts.ReadSettings();
            options.Batches?.Opened(parts.State);
            parts.Machine.Observer = options.Batches;
            var log = new LogOptions
            {
                SegmentBytes = options.LogSegmentBytes,
                FirstSegmentBytes = options.Tuning.FirstLogSegmentBytes,
                GrownSegmentBytes = options.Tuning.GrownLogSegmentBytes,
                SectorBytes = disk.SectorBytes,
            };
            parts.ReplayLog(log, random.Next(), ordering ?? new SingleNodeOrdering(), trySpill);
            if (parts.Roots.Count > 0 && !parts.Recovered.IsAfterCleanStop)
            {
                RootSlots.MakeDurable(disk, parts.Roots[0]);
            }

            if (parts.Roots.Count == 0 && parts.Log.LastIndex.Value == 0 && options.Tuning.CompressesWhenEmpty)
            {
                parts.CompressIfAllowed();
            }

            return parts;
        }
        catch
        {
            (parts ?? disk as IDisposable)?.Dispose();
            throw;
        }
    }

    /// <summary>An empty store without a log, to be filled by a restore. Its first checkpoint makes it valid.</summary>
    public static StoreParts CreateWithoutLog(IDisk disk, StoreOptions options)
    {
        StoreParts parts = CreateBeside(disk, options, SegmentNumbers.First, root: null);
        parts.CompressIfAllowed();
        return parts;
    }

    /// <summary>
    /// A store without a log in the directory of a running store. It is empty, or starts from a root of the running
    /// store, without the frames in the history's open segment. Files of that root are never written to.
    /// </summary>
    public static StoreParts CreateBeside(
        IDisk disk, StoreOptions options, SegmentNumbers first, RootRecord? root) => root is null
        ? new(disk, options, [], HistoryState.Empty with { NextSegment = first.History }, first.Tree)
        : new(disk, options, [root], root.DecodeHistory().WithoutOpen(first.History), first.Tree);

    /// <summary>The state of a root, without the log after it.</summary>
    public static StoreParts OpenRoot(IDisk disk, StoreOptions options, RootRecord root) =>
        new(disk, options, [root], root.DecodeHistory(), SegmentNumbers.First.Tree);

    /// <inheritdoc cref="HistoryStore.BeginCompressing"/>
    public void CompressIfAllowed()
    {
        if (!History.IsCompressing && Tuning.MayCompress())
        {
            History.BeginCompressing();
        }
    }

    /// <summary>Runs a removal of the files that no root refers to, unless <see cref="KeepsUnnamedFiles"/>.</summary>
    public void RemoveUnlessKept(Action remove)
    {
        lock (_removal)
        {
            if (!KeepsUnnamedFiles)
            {
                remove();
                _hasBuiltBeside = false;
            }
        }
    }

    /// <summary>
    /// Sets <see cref="KeepsUnnamedFiles"/>, after waiting for a removal that has begun: it would also remove files
    /// that are created meanwhile.
    /// </summary>
    public void StopRemovals()
    {
        lock (_removal)
        {
            KeepsUnnamedFiles = true;
            _hasBuiltBeside = true;
        }
    }

    public void Dispose()
    {
        Log?.Dispose();
        History.Dispose();
        Pages.Dispose();
        Epochs.Dispose();
        (Disk as IDisposable)?.Dispose();
    }

    /// <summary>The history of a root, for reading.</summary>
    public static HistoryStore OpenHistory(IDisk disk, StoreOptions options, EpochGate epochs, RootRecord root) =>
        new(HistoryOptions(options), epochs, disk, root.DecodeHistory());

    private static StoreParts OpenNewestRoot(IDisk disk, StoreOptions options)
    {
        IReadOnlyList<RootRecord> roots = RootSlots.Read(disk);
        HistoryState history = roots.Count == 0 ? HistoryState.Empty : roots[0].DecodeHistory();
        return new StoreParts(disk, options, roots, history, SegmentNumbers.First.Tree);
    }

    private void ReadSettings()
    {
        using EpochPin pin = Epochs.Enter();
        State = Machine.ReadSettings(State);
    }

    private static PageStoreOptions PageOptions(StoreOptions options) => new()
    {
        ResidentBytesMax = options.TreeCacheBytesMax,
        SplitBytes = options.Tuning.PageSplitBytes,
        SegmentBytesMax = options.Tuning.TreeSegmentBytes,
        PieceBytesMax = options.Tuning.TreePieceBytes,
        PatchShare = options.Tuning.LeafPatchShare,
        ChainLengthMax = options.Tuning.ParentRecordsMax,
    };

    private static HistoryOptions HistoryOptions(StoreOptions options) => new()
    {
        TailBytesMax = options.TailBytesMax,
        CacheBytesMax = options.ValueCacheBytesMax,
        SegmentBytesMax = options.Tuning.HistorySegmentBytes,
        ChunkBytes = options.Tuning.HistoryChunkBytes,
        SampleBytes = options.Tuning.HistorySampleBytes,
        OpenFilesMax = options.HistoryFilesMax,
    };

    private void ReplayLog(LogOptions options, ulong incarnation, IOrdering ordering, Predicate<StoreParts>? trySpill)
    {
        LogIndex newest = State.AppliedIndex;
        LogIndex older = Roots.Count == 0 ? newest : Roots[^1].State.AppliedIndex;
        LogRecovery recovery = LogRecovery.Open(Disk, options, new LogRecoveryPoint(newest, older, incarnation));
        if (recovery.Damage is { } damage)
        {
            throw new StoreDamageException(damage.File, damage.Offset, damage.Expected, damage.Found);
        }

        Invariant.Require(recovery.Appender is not null);
        Log = recovery.Appender;
        Recovered = recovery;
        using LogReplay replay = recovery.Replay(newest);
        // Nothing can be spilled within a batch.
        Machine.LargeDeletions.KeysMin = Tuning.LargeRequestKeys;
        bool all = true;
        while (all && replay.TryReadNext(out LogEntryView entry))
        {
            all = ordering.MayReplay(this, entry);
            if (all)
            {
                Apply(entry, ordering.BatchOf(entry));
                MakeRoom(trySpill);
                while (State.Before is not null)
                {
                    State = Machine.ReplayDeletions(Tuning.DeletionStepVersions);
                    MakeRoom(trySpill);
                }
            }
        }

        if (recovery.LastIndex < State.AppliedIndex || (all && recovery.LastIndex > State.AppliedIndex))
        {
            throw Gap($"entries through {State.AppliedIndex}, which the root has applied", recovery.LastIndex);
        }
    }

    private void Apply(LogEntryView entry, ReadOnlySpan<byte> batch)
    {
        // The log has no gaps and starts at the older root's index. A gap means that a durable root or segment is
        // missing.
        if (entry.Index.Value != State.AppliedIndex.Value + 1)
        {
            throw Gap($"entry {State.AppliedIndex.Value + 1}, the first that no whole root has applied", entry.Index);
        }

        State = Machine.Apply(entry.Index, entry.Term, batch, outcomes: null);
        Epochs.Collect();
    }

    /// <summary>Spills once the changes are as large as the cache. Without disk space they stay in memory.</summary>
    private void MakeRoom(Predicate<StoreParts>? trySpill)
    {
        long changed = Machine.CopiedLeafBytes + Machine.LargeDeletions.WrittenBytes;
        if (trySpill is null || changed - _spilledBytes < 2 * LeafBytesDue)
        {
            return;
        }

        if (trySpill(this))
        {
            SpilledLeafBytes = Machine.CopiedLeafBytes;
            SpilledDeletionBytes = Machine.LargeDeletions.WrittenBytes;
        }

        _spilledBytes = changed;
    }

    private static StoreDamageException Gap(string expected, LogIndex found) =>
        new("log and roots", 0, expected, $"entry {found}");
}
