using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Maintenance;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Repair;
using Keelson.Store.Host.Scrubbing;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Engine;

/// <summary>
/// A running store: its data, its threads, and the calls of the server and the embedding API. Requests and responses
/// are etcd's messages, without the response header.
/// </summary>
/// <remarks>
/// A write passes through four loops. <see cref="ProposeAsync"/> queues the request. The commit loop collects waiting
/// requests into a batch and appends it to the log as one entry. When the entry is committed, the apply loop executes
/// it, publishes the new state and completes the callers. The maintenance loop writes checkpoints, so that the log
/// before them can be removed. Reads use the published state and enter no loop.
/// </remarks>
internal sealed partial class StoreEngine : IStateTarget, IAsyncDisposable
{
    /// <summary>etcd splits fragmented watch responses above --max-request-bytes plus this.</summary>
    private const int FragmentSlackBytes = 512 << 10;

    private readonly StoreOptions _options;
    private readonly StoreParts _parts;
    private readonly IRandom _random;
    private readonly ProposalPool _proposals = new();
    private readonly ProposalQueue _queue;
    private readonly CommitLoop _commit;
    private readonly IEngineThreads _threads;
    private readonly ILoop _commitThread;
    private readonly ILoop _applyThread;
    private readonly ILoop _responseThread;
    private readonly ILoop _maintenanceThread;
    private readonly ILoop _watchThread;
    private readonly ILoop _expiryThread;
    private readonly LateResponder _lateResponder;
    private readonly LoneWrites _loneWrites;
    private readonly ILogWriters _logWriters;
    private readonly ClusterClock _clock;
    private readonly IClock _wallClock;
    private readonly MaintenanceLoop _maintenance;
    private readonly DiskReserve _reserve;
    private readonly GrowthLimits _limits;
    private StoreError _jumpError;

    private StoreEngine(StoreOptions options, StoreParts parts, EngineDependencies dependencies)
    {
        IClock clock = _wallClock = dependencies.Clock;
        _options = options.SurvivingFailure();
        _parts = parts;
        Damage = new KnownDamage(parts.Disk, options.Damaged);
        _random = dependencies.Random;
        _threads = dependencies.Threads;
        _loneWrites = new LoneWrites(_threads);
        _clock = new ClusterClock(clock, parts.State.ClusterTimeMilliseconds, options.Tuning.LeaseStallMilliseconds);
        _queue = new ProposalQueue(
            Math.Min(options.WaitingBytesMax, long.MaxValue / 2) + options.ReservedRequestBytesMax);
        var batches = new BatchPool(options.Observer, options.Tuning.BatchBytesMax);
        var revisionPins = new RevisionPins(clock);
        _reserve = new DiskReserve(parts);
        var segments = new SegmentMaintenance(parts.Disk, _reserve.Fits, clock)
        {
            StepBytes = parts.Tuning.PrewriteStepBytes,
        };
        _limits = new GrowthLimits(parts, _reserve, new ReplayBacklog(parts, segments));
        Readers = new StoreReaders(parts.Pages, parts.History, parts.Epochs, () => Apply!.State)
        {
            ComparedKeysMin = options.Tuning.LargeRequestKeys / RequestLimits.Default.TxnOperationsMax,
        };
        _lateResponder = new LateResponder(_threads, Readers, revisionPins, options.Tuning.ResponseBytesMax);
        Apply = new ApplyLoop(parts.Machine, parts.State, parts.Epochs, batches, CreateApplyEvents(revisionPins))
        {
            DeletionStepVersions = options.Tuning.DeletionStepVersions,
        };
        // From now on a long read would delay others; during the replay of the log there were none.
        parts.Machine.PostponeFrom(options.Tuning.LargeRequestKeys);
        _applyThread = _threads.CreateLoop("keelson apply", Apply.Step, Fail);
        Apply.RunOn(_applyThread);
        _responseThread = _threads.CreateLongLoop("keelson answers", _lateResponder.Step, Fail);
        _lateResponder.RunOn(_responseThread);
        revisionPins.Connect(_applyThread.Wake);
        _logWriters = _threads.CreateLogWriters(parts.Disk, OnWritten, options.Observer);
        Order = CreateOrder(dependencies, new(parts, segments, new(_logWriters.Submit, WriteInline), batches)
        {
            Threads = _threads,
            Random = _random,
            Clock = _clock,
            Wake = WakeCommit,
            StepSoon = () => _commitThread!.StepSoon(),
        });
        Throttle = new ProposalThrottle(_limits.Backlog);
        var sweep = new ProposalExpiry(_proposals, _queue, _clock);
        _expiryThread = _threads.CreateLoop("keelson sweep", sweep.Step, Fail);
        sweep.RunOn(_expiryThread);
        _commit = new CommitLoop(_queue, batches, Order, _clock, Apply)
        {
            Throttle = Throttle,
            Expiry = sweep,
            RequestJump = () => _ = JumpBeforeExpiryAsync(),
            FullDisk = new(options.Tuning.FullDiskWait, () => segments.IsOutOfSpace, _reserve.IsUsedUp),
            IdleSleep = options.Tuning.SleepsWhenIdle ? Timeout.InfiniteTimeSpan : CommitLoop.SleepMax,
        };
        _commitThread = _threads.CreateLoop("keelson commit", _commit.Step, Fail);
        segments.Connect(WakeMaintenance, _commitThread.Wake);
        Watches = CreateWatches(clock);
        _watchThread = _threads.CreateLoop("keelson watch", Watches.Step, Fail);
        Watches.RunOn(_watchThread, _threads);
        _maintenance = CreateMaintenance(segments, clock);
        _maintenanceThread = _threads.CreateLongLoop("keelson maintenance", _maintenance.Step, Fail);
        Snapshots = new StoreSnapshots(parts, Readers, revisionPins, () => Apply.State);
    }

    /// <summary>The published state.</summary>
    public StoreState State => Apply.State;

    /// <summary>The store's directory; open as long as the store.</summary>
    public IDisk Disk => _parts.Disk;

    /// <summary>What made the store stop; null while it runs, and when it was closed.</summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>Callers report here the damage that their reads meet.</summary>
    public KnownDamage Damage { get; }

    /// <summary>Bytes of history and tree before compression, garbage included; etcd's "db size".</summary>
    public long BytesOnDisk => Math.Max(_maintenance.Sizes.OnDiskBytes, BytesInUse);

    /// <summary><see cref="BytesOnDisk"/> after compression: what the files take.</summary>
    public long StoredBytes => Math.Max(0, BytesOnDisk - _maintenance.Sizes.SavedBytes);

    /// <inheritdoc cref="History.HistoryStore.IsCompressing"/>
    public bool IsCompressing => _parts.History.IsCompressing;

    /// <summary>Live bytes, including those written since the last count; the quota applies to them.</summary>
    public long BytesInUse
    {
        get
        {
            StoreSizes sizes = _maintenance.Sizes;
            return sizes.InUseBytes + _parts.Machine.RecordedBytes - sizes.RecordedBytes;
        }
    }

    /// <summary>Operations applied from the log since the start; reads that bypassed the log are not counted.</summary>
    public OperationCounts Operations => _parts.Machine.Operations;

    /// <summary>Leases that expired since the start.</summary>
    public long ExpiredLeases => _parts.Machine.ExpiredLeases;

    /// <summary>Versions that compaction removed from the tree since the start.</summary>
    public long TrimmedVersions => _parts.Machine.Trimmer.RemovedVersions;

    /// <summary>The cluster time now: exact on the leader, approximate elsewhere.</summary>
    public long ClusterMilliseconds => _clock.Now;

    /// <inheritdoc cref="ClusterClock.IsStopped"/>
    public bool IsTimeStopped => _clock.IsStopped;

    /// <summary>Available disk space above the reserve; negative when the reserve is in use.</summary>
    public long DiskAvailableBytes => _reserve.AvailableBytes;

    /// <summary>Whether the log has waited for disk space for <see cref="EngineTuning.FullDiskWait"/>.</summary>
    public bool IsOutOfSpace => _commit.FullDisk.IsOverdue;

    /// <summary>Slows writes down while checkpoints cannot keep up.</summary>
    public ProposalThrottle Throttle { get; }

    public RequestLimits Limits => new(_options.TransactionOperationsMax);

    public StoreReaders Readers { get; }

    public WatchService Watches { get; }

    public StoreSnapshots Snapshots { get; }

    internal ApplyLoop Apply { get; }

    private IBatchOrder Order { get; }

    /// <summary>Opens a directory, replays the log's tail and starts the threads.</summary>
    public static StoreEngine Open(string directory, StoreOptions options)
    {
        options.Check();
        return IndexRebuild.Open(
            () => LogDirectory.Open(directory), options, known: null, disk => OpenEmbedded(disk, options));
    }

    /// <summary>Opens an embedded store. It has no threads while it is idle.</summary>
    public static StoreEngine OpenEmbedded(IDisk disk, StoreOptions options) =>
        Open(
            options with { Tuning = options.Tuning.ForEmbedded().ForRealTime() },
            new EngineDependencies(disk, new SystemClock(), new SystemRandom()) { Threads = EngineThreads.OnDemand });

    /// <summary>Opens a store on the given disk, which is closed with the engine.</summary>
    public static StoreEngine Open(IDisk disk, StoreOptions options, IClock clock, IRandom random) =>
        Open(options, new EngineDependencies(disk, clock, random));

    /// <summary>Opens a store with the given dependencies.</summary>
    public static StoreEngine Open(StoreOptions options, EngineDependencies dependencies)
    {
        options.Check();
        var parts = StoreParts.Open(
            dependencies.Disk, options, dependencies.Random, dependencies.Ordering, ReplaySpill.TryWrite);
        try
        {
            var engine = new StoreEngine(options, parts, dependencies);
            engine.Start();
            return engine;
        }
        catch
        {
            parts.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Proposes a validated request; completes when it is durable and applied. <paramref name="request"/> must not
    /// change before that. After TimedOut or Canceled the request may still be applied: <paramref name="response"/>
    /// must then not be used again.
    /// </summary>
    /// <param name="response">Receives the response's body; null to discard it.</param>
    /// <param name="continuesOn">Where the caller continues; an embedder's code needs a thread of its own.</param>
    /// <param name="timeout">How long the caller waits; without a limit when left out.</param>
    public ValueTask<RequestOutcome> ProposeAsync(
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? response,
        ContinuesOn continuesOn = ContinuesOn.OwnThread,
        ProposalTimeout? timeout = null) => RevisionJump.MustPrecede(State.Jump, kind, request.Span)
        ? JumpAndProposeAsync(kind, request, response, continuesOn, timeout)
        : Enqueue(kind, request, response, continuesOn, timeout);

    /// <summary>
    /// The request waits for the jump, because a change of leader could otherwise drop only the jump.
    /// </summary>
    private async ValueTask<RequestOutcome> JumpAndProposeAsync(
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? response,
        ContinuesOn continuesOn,
        ProposalTimeout? timeout)
    {
        RequestOutcome outcome = await JumpAsync(timeout);
        if (outcome.Error != StoreError.None)
        {
            return outcome;
        }

        // This is no longer the thread that waits.
        ContinuesOn later = continuesOn == ContinuesOn.WaitingThread ? ContinuesOn.OwnThread : continuesOn;
        return await Enqueue(kind, request, response, later, timeout);
    }

    /// <summary>The commit loop repeats this ten times a second, so a cause is reported only when it changes.</summary>
    private async Task JumpBeforeExpiryAsync()
    {
        StoreError error = (await JumpAsync(timeout: null)).Error;
        if (error is not (StoreError.None or StoreError.Stopped)
            && Interlocked.Exchange(ref _jumpError, error) != error)
        {
            _options.JumpFailed(error);
        }
    }

    private ValueTask<RequestOutcome> JumpAsync(ProposalTimeout? timeout)
    {
        ProtoBuffer jump = RevisionJump.Encode(State, _wallClock.Now);
        return Enqueue(RequestKind.Jump, jump.WrittenMemory, null, ContinuesOn.OwnThread, timeout);
    }

    private ValueTask<RequestOutcome> Enqueue(
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? response,
        ContinuesOn continuesOn,
        ProposalTimeout? timeout)
    {
        Proposal proposal = _proposals.Rent();
        proposal.Begin(kind, request, response, continuesOn, timeout ?? ProposalTimeout.Unlimited);
        ValueTask<RequestOutcome> task = proposal.Task;
        if (continuesOn == ContinuesOn.WaitingThread)
        {
            // Attach the continuation now: one attached just as the outcome arrives runs on the thread pool, which
            // other callers may have exhausted.
            task = new ValueTask<RequestOutcome>(task.AsTask());
        }

        bool wakes = false;
        bool hasSpace = HasDiskSpace(request.Length) || RequestCost.Of(kind, request.Span) == 0;
        StoreError error = !hasSpace ? StoreError.NoSpace
            : RevisionJump.ReadsSkipped(State, kind, request.Span) ? StoreError.Compacted
            : _queue.TryAdd(proposal, out wakes);
        if (error != StoreError.None)
        {
            proposal.Outcome = new RequestOutcome(error, State.Revision, State.AppliedTerm);
            proposal.Complete();
            return task;
        }

        // The commit loop may be blocked on the disk, and the request must time out all the same.
        _commit.Expiry.Wake();
        if (continuesOn == ContinuesOn.OwnThread)
        {
            _loneWrites.Start(proposal, _commitThread, Apply.IsIdle && _queue.WaitingBytes <= request.Length, wakes);
        }
        else if (wakes && continuesOn == ContinuesOn.WaitingThread)
        {
            _commitThread.StepInline();
        }
        else if (wakes)
        {
            _commitThread.StepSoon();
        }

        return task;
    }

    /// <summary>False when these bytes must be refused for lack of disk space, which apply cannot know.</summary>
    public bool HasDiskSpace(long bytes)
    {
        bool fits = _reserve.HasSpace(bytes + _queue.WaitingBytes);
        return (fits || !IsOutOfSpace) && _options.AdmitsGrowth(fits);
    }

    /// <summary>
    /// Completes when all versions that a compaction at this revision removes are gone from the tree. Waits for backups
    /// and other long reads, as trimming does.
    /// </summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public Task WaitUntilTrimmedAsync(Revision revision, CancellationToken cancellationToken) =>
        Apply.Trimming.WaitAsync(revision.Value, cancellationToken);

    /// <summary>The newest revision that is at least this old; 0 when no readable one is. Reads the history.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public Revision FindRevision(TimeSpan age)
    {
        using Snapshot moment = Snapshots.OpenSnapshot();
        return new RevisionAges(moment).FindNewest(_clock.Now - (long)age.TotalMilliseconds);
    }

    /// <summary>
    /// Writes an empty batch to record cluster time, unless a batch was written within this time. Without writes no
    /// time is recorded, and a restart would continue from the last record. Called on the leader.
    /// </summary>
    public void RecordTime(TimeSpan age)
    {
        if (_clock.Now - State.ClusterTimeMilliseconds >= age.TotalMilliseconds)
        {
            WantBatch();
        }
    }

    /// <summary>Starts a thorough reclaim pass in the background, which frees more than the regular one.</summary>
    public void StartReclaim()
    {
        _maintenance.Pass.Request();
        WakeMaintenance();
    }

    /// <summary>Whether a requested reclaim pass is running, or about to.</summary>
    public bool IsReclaiming => _maintenance.Pass.IsBusy;

    /// <summary>Executes a RangeRequest on the published state.</summary>
    public StoreError Range(scoped in RangeRequest request, ProtoBuffer response, out Revision current) =>
        Readers.Range(request, response, out current);

    /// <summary>
    /// Chooses the lease id and raises the TTL to the minimum before proposing, since apply must be deterministic.
    /// </summary>
    public StoreError PrepareGrant(long ttlSeconds, LeaseId id, out LeaseRequest grant)
    {
        grant = new LeaseRequest(id.Value, Math.Max(ttlSeconds, _options.LeaseTtlSecondsMin));
        if (ttlSeconds > RequestLimits.LeaseTtlSecondsMax)
        {
            // etcd checks the TTL when it applies the request, after the alarms (3.5: lessor.go, Grant).
            StoreError alarm = AlarmGuard.Check(State.Alarms, RequestKind.LeaseGrant, default);
            return alarm == StoreError.None ? StoreError.LeaseTtlTooLarge : alarm;
        }

        while (grant.Id == 0)
        {
            // etcd's chosen ids are positive (lease ids are int64 on the wire).
            grant = grant with { Id = (long)(_random.Next() >> 1) };
        }

        return StoreError.None;
    }

    /// <summary>The lease's current state, and its keys if requested; false when it has expired.</summary>
    public bool TryGetLease(LeaseId id, ICollection<byte[]>? keys, out LeaseStatus status)
    {
        bool found = Readers.TryGetLease(id, keys, out LeaseEntry lease);
        long remaining = lease.DeadlineMilliseconds - _clock.Now;
        status = new LeaseStatus(lease.TtlSeconds, Math.Max(0, remaining));
        // A lease past its deadline counts as expired, even if the batch that removes it is not applied yet.
        return found && remaining > 0;
    }

    public IReadOnlyList<LeaseId> ListLeases() => Readers.ListLeases();

    /// <summary>Sends the published state in pieces to a member that needs compacted log entries.</summary>
    /// <param name="held">How much of the history that member has already.</param>
    /// <exception cref="StoreException">Stopped.</exception>
    public StateSource SendState(StatePosition held) =>
        new(Snapshots.OpenSnapshot(), held, _options.Tuning.StatePieceBytes);

    public RootRecord? HoldRoot()
    {
        // Set before the roots are read: files that are being removed right now belong to neither of them.
        _parts.KeepsUnnamedFiles = true;
        return _maintenance.NewestRoot;
    }

    public void ReleaseRoot() => _parts.KeepsUnnamedFiles = false;

    public StateBuild ReceiveState(RootRecord? own = null) =>
        new(_parts, _options, () => _reserve.Fits(_options.Tuning.DiskReserveBytesMin), own);

    private void WakeCommit() => _commitThread.Wake();

    private void WantBatch()
    {
        _commit.WantBatch();
        WakeCommit();
    }

    /// <summary>Creating the order may read the log. If that fails, the log writers' threads must end too.</summary>
    private IBatchOrder CreateOrder(EngineDependencies dependencies, OrderContext context)
    {
        try
        {
            return dependencies.Ordering.Create(context);
        }
        catch
        {
            _logWriters.Dispose();
            throw;
        }
    }

    private ApplyEvents CreateApplyEvents(RevisionPins revisionPins) =>
        new(_parts.Pages, OnPublished, WakeCommit, revisionPins.Oldest)
        {
            MayApply = () => _limits.MayApply,
            MayTrim = () => _limits.MayTrim,
            MayDelete = () => _limits.MayDelete,
            IsSpillDue = () => _limits.IsSpillDue,
            Threads = _threads,
            Observer = _options.Observer,
            CompleteLate = _lateResponder.Begin,
        };

    private MaintenanceLoop CreateMaintenance(SegmentMaintenance segments, IClock clock) =>
        new(_parts, Apply, segments, _limits, () => Watches.CompactRevision)
        {
            WantBatch = WantBatch,
            Clock = clock,
            Scrubber = new Scrubber(
                Disk, clock, _options, Damage, () => new ScrubPass(Disk, () => _maintenance.Roots, segments)),
        };

    private void WakeMaintenance() => _maintenanceThread.Wake();

    private void Start()
    {
        _applyThread.Start();
        _commitThread.Start();
        if (_maintenance.IsAsleep && !_limits.IsCheckpointDue)
        {
            _maintenanceThread.StartAsleep(_maintenance.Scrubber.Limit(Timeout.InfiniteTimeSpan));
        }
        else
        {
            _maintenanceThread.Start();
        }

        _watchThread.StartAsleep();
        _expiryThread.StartAsleep();
        _responseThread.StartAsleep();
    }

    private WatchService CreateWatches(IClock clock) =>
        new(CreateWatchHub, _parts.State, clock, _options.WatchProgressInterval)
        {
            BeginRead = () => Snapshots.BeginHistoryRead(),
            WholeRevisions = new WholeRevisions(_options.WatchRevisionBytesMax, Fail),
        };

    private WatchHub CreateWatchHub(StoreState state) => new(
        _parts.History,
        new PreviousValues(_parts.Pages, _parts.History, () => Apply.State.Whole),
        new WatchOptions
        {
            FragmentBytesMax = _options.RequestBytesMax + FragmentSlackBytes,
            BacklogBytesMax = _options.WatchBacklogBytesMax,
            RevisionBytesMax = _options.WatchRevisionBytesMax,
            WatchersBytesMax = _options.WatchersBytesMax,
        },
        state.Revision,
        new Revision(state.CompactRevision));

    private void OnWritten(LogWrite write, Exception? exception)
    {
        Written(write, exception);
        // In an embedded store a step may go on to run callers' code, which a log writer must not do.
        if (_options.Tuning.SleepsWhenIdle)
        {
            _commitThread.Wake();
        }
        else
        {
            _commitThread.StepInline();
        }
    }

    private void WriteInline(LogWrite write)
    {
        if (_logWriters.TryPerform(write, out Exception? failure))
        {
            Written(write, failure);
        }
        else
        {
            _logWriters.Submit(write);
        }
    }

    private void Written(LogWrite write, Exception? exception)
    {
        if (exception is null)
        {
            Order.Written(write);
        }
        else
        {
            Fail(exception);
        }
    }

    private void OnPublished(StoreState state)
    {
        _clock.Applied(state.AppliedIndex);
        Watches.Published(state);
        Order.Published(state);
        if (_limits.IsCheckpointDue || _maintenance.IsAsleep)
        {
            _maintenanceThread.Wake();
        }
    }
}
