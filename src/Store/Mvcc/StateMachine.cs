using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;
using Keelson.Store.Watch;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Applies batches, as a pure function of the state and the batch. It uses no clock, no configuration and no property
/// of one member, so every member computes the same outcomes and the same bytes of history.
/// </summary>
internal sealed class StateMachine
{
    private readonly PageStore _pages;
    private readonly WorkingState _state;
    private readonly LeaseApplier _leases;
    private readonly PutApplier _puts;
    private readonly DeleteRangeApplier _deletes;
    private readonly TxnApplier _txns;
    private readonly CompactApplier _compactions;
    private readonly AlarmApplier _alarms;
    private readonly SettingsApplier _settings;
    private readonly LeaseConditions _leaseConditions;
    private long _appliedRequests;
    private long _copiedLeafBytes;
    private long _appliedBytes;

    public StateMachine(PageStore pages, HistoryStore history, StoreState state)
        : this(pages, history, new WorkingState(pages, history, state))
    {
    }

    public StateMachine(PageStore pages, HistoryStore history, WorkingState state)
    {
        _pages = pages;
        _state = state;
        var leaseTable = new LeaseTable(_state);
        _puts = new PutApplier(_state, leaseTable);
        LargeDeletions = new LargeDeletions(pages, _state);
        LateReads = new LateReads(pages, _state);
        _deletes = new DeleteRangeApplier(_state, leaseTable, LargeDeletions, LateReads);
        _txns = new TxnApplier(_state, new TxnReader(pages, history, state.Scope), _puts, _deletes, LateReads);
        _leases = new LeaseApplier(_state, leaseTable, _deletes, LargeDeletions);
        _compactions = new CompactApplier(_state);
        _alarms = new AlarmApplier(_state);
        _settings = new SettingsApplier(_state);
        _leaseConditions = new LeaseConditions(_state);
        Trimmer = new Trimmer(_state);
    }

    /// <summary>Writes large deletions between batches.</summary>
    public LargeDeletions LargeDeletions { get; }

    /// <summary>Postpones long reads of requests that write.</summary>
    public LateReads LateReads { get; }

    /// <summary>Removes compacted versions between batches.</summary>
    public Trimmer Trimmer { get; }

    /// <summary>The maximum size of a response. A larger one is dropped, but its request is still applied.</summary>
    public int ResponseBytesMax { get; init; } = Array.MaxLength;

    public IBatchObserver? Observer { get; set; }

    /// <inheritdoc cref="WorkingState.RecordedBytes"/>
    public long RecordedBytes => _state.RecordedBytes;

    /// <summary>
    /// The number of requests applied since the start, where an empty batch counts as one; any thread.
    /// </summary>
    public long AppliedRequests => Volatile.Read(ref _appliedRequests);

    /// <summary>
    /// The part of <see cref="PageStore.CopiedLeafBytes"/> that batches caused. Delaying those would not slow down
    /// trimming or a large deletion. Any thread.
    /// </summary>
    public long CopiedLeafBytes => Volatile.Read(ref _copiedLeafBytes);

    /// <summary>The part of <see cref="RecordedBytes"/> that batches caused, for the same reason. Any thread.</summary>
    public long AppliedBytes => Volatile.Read(ref _appliedBytes);

    /// <summary>The numbers of operations since the start.</summary>
    public OperationCounts Operations => _state.Operations;

    /// <summary>The number of leases that expired since the start; any thread.</summary>
    public long ExpiredLeases => _leases.Expired;

    /// <summary>
    /// From now on, deletions and reads of at least this many keys are postponed until after their batch.
    /// </summary>
    public void PostponeFrom(int keys)
    {
        LargeDeletions.KeysMin = keys;
        LateReads.EntriesMin = keys;
    }

    /// <summary>
    /// Applies one batch and returns the state to publish. An entry without any bytes has no effect; a new leader
    /// begins with one.
    /// </summary>
    /// <exception cref="StoreVersionException">A newer program made the batch.</exception>
    /// <exception cref="InvariantException">
    /// The batch is malformed. The log's checksums were correct, so this is a bug.
    /// </exception>
    public StoreState Apply(LogIndex index, Term term, ReadOnlySpan<byte> batch, IRequestOutcomes? outcomes)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        using ReadScope.OpenRead read = _state.Scope.Begin(pin, state: null);
        if (batch.IsEmpty)
        {
            return Publish(index, term, batch);
        }

        var reader = new BatchReader(batch);
        reader.RequireKnown(index);
        _state.ClusterTimeMilliseconds = Math.Max(_state.ClusterTimeMilliseconds, reader.ClusterTimeMilliseconds);
        long copiedBefore = _pages.CopiedLeafBytes;
        long recordedBefore = RecordedBytes;
        int requests = 0;
        for (; !_state.HasReachedEnd && reader.Next(); requests++)
        {
            _state.BeginRequest();
            ProtoBuffer? response = outcomes?.ResponseOf(requests);
            response?.GiveUpAbove(ResponseBytesMax);
            StoreError error = Apply(reader.Kind, reader.Request, response);
            _state.EndRequest();
            LargeDeletions.EndRequest();
            LateResponse? late = LateReads.EndRequest();
            if (response is { IsOverflown: true })
            {
                // Only the response of this member fails; the request is applied on all members.
                error = StoreError.AnswerTooLarge;
                late?.Release();
                late = null;
            }

            outcomes?.Decided(requests, error, _state.Revision, late);
        }

        Invariant.Require(!reader.Malformed);
        Volatile.Write(ref _appliedRequests, _appliedRequests + Math.Max(1, requests));
        _leases.Expire();
        Volatile.Write(ref _copiedLeafBytes, _copiedLeafBytes + _pages.CopiedLeafBytes - copiedBefore);
        Volatile.Write(ref _appliedBytes, _appliedBytes + RecordedBytes - recordedBefore);
        return Publish(index, term, batch);
    }

    /// <summary>
    /// Completes an opened state with what follows from its settings. Called before the first batch, inside an epoch.
    /// </summary>
    public StoreState ReadSettings(StoreState opened)
    {
        _state.IsProtected = SettingsApplier.TryFind(_state.Cursor, _state.Settings.Root, AuthSettings.Enabled);
        _state.AuthIndex = opened.AppliedIndex;
        if (SettingsApplier.TryFind(_state.Cursor, _state.Settings.Root, RevisionGap.Name))
        {
            _state.Skipped = RevisionGap.Decode(_state.Cursor.Payload);
        }

        RevisionJump.ReadSettings(_state);
        return opened with
        {
            IsProtected = _state.IsProtected,
            AuthIndex = _state.AuthIndex,
            Skipped = _state.Skipped,
            Jump = _state.Jump,
            JumpClock = _state.JumpClock,
        };
    }

    /// <summary>Writes a slice of the large deletions, in a store that has no readers yet.</summary>
    public StoreState ReplayDeletions(int versionsMax)
    {
        using (_pages.Epochs.Enter())
        {
            LargeDeletions.Step(versionsMax);
        }

        StoreState state = PublishPart();
        LargeDeletions.Release();
        _pages.Epochs.Collect();
        return state;
    }

    /// <summary>The state to publish after work between batches.</summary>
    public StoreState PublishPart() => _state.PublishPart();

    private StoreState Publish(LogIndex index, Term term, ReadOnlySpan<byte> batch)
    {
        StoreState state = _state.Publish(index, term);
        Observer?.Applied(batch, state);
        return state;
    }

    private StoreError Apply(RequestKind kind, ReadOnlySpan<byte> request, ProtoBuffer? response)
    {
        if (kind == RequestKind.Conditional)
        {
            return ConditionalRequest.TryParse(request, out ConditionalRequest conditional)
                ? ApplyIf(request, conditional, response)
                : StoreError.Malformed;
        }

        StoreError refused = AlarmGuard.Check(_state.Alarms, kind, request);
        return refused != StoreError.None ? refused
            : _state.IsProtected && NeedsUser(kind) ? StoreError.ConditionFailed
            : Execute(kind, request, response);
    }

    /// <summary>Alarms come first, as in etcd (3.5, apply: applierV3Capped is the outermost).</summary>
    private StoreError ApplyIf(
        ReadOnlySpan<byte> conditions, scoped in ConditionalRequest conditional, ProtoBuffer? response)
    {
        StoreError refused = AlarmGuard.Check(_state.Alarms, conditional.Kind, conditional.Request);
        if (refused == StoreError.None)
        {
            refused = _settings.Compare(conditions);
        }

        if (refused == StoreError.None)
        {
            refused = _leaseConditions.Compare(conditions);
        }

        return refused == StoreError.None ? Execute(conditional.Kind, conditional.Request, response) : refused;
    }

    /// <summary>
    /// Whether a request needs a user's permission. If it has no conditions, its proposer did not know yet that
    /// authentication is enabled.
    /// </summary>
    private static bool NeedsUser(RequestKind kind) =>
        kind is not (RequestKind.Settings or RequestKind.Alarm or RequestKind.Jump);

    private StoreError Execute(RequestKind kind, ReadOnlySpan<byte> request, ProtoBuffer? response)
    {
        return kind switch
        {
            RequestKind.Put => Put(request, response),
            RequestKind.DeleteRange => DeleteRange(request, response),
            RequestKind.Txn => _txns.Apply(new TxnRequest(request), response),
            RequestKind.Compact => CompactionRequest.TryParse(request, out CompactionRequest compaction)
                ? _compactions.Apply(compaction)
                : StoreError.Malformed,
            RequestKind.LeaseGrant => LeaseRequest.TryParseGrant(request, out LeaseRequest grant)
                ? _leases.Grant(grant, response)
                : StoreError.Malformed,
            RequestKind.LeaseRevoke => LeaseRequest.TryParseId(request, out LeaseRequest revoke)
                ? _leases.Revoke(revoke)
                : StoreError.Malformed,
            RequestKind.LeaseKeepAlive => LeaseRequest.TryParseId(request, out LeaseRequest keepAlive)
                ? _leases.KeepAlive(keepAlive, response)
                : StoreError.Malformed,
            RequestKind.Alarm => AlarmRequest.TryParse(request, out AlarmRequest alarm)
                ? _alarms.Apply(alarm, response)
                : StoreError.Malformed,
            RequestKind.Settings => _settings.Apply(request),
            RequestKind.Jump => RevisionJump.Apply(request, _state, _settings),
            _ => StoreError.Malformed,
        };
    }

    private StoreError Put(ReadOnlySpan<byte> message, ProtoBuffer? response)
    {
        if (!PutRequest.TryParse(message, out PutRequest request))
        {
            return StoreError.Malformed;
        }

        StoreError error = _puts.Check(request);
        if (error == StoreError.None)
        {
            _puts.Apply(request, response);
        }

        return error;
    }

    private StoreError DeleteRange(ReadOnlySpan<byte> message, ProtoBuffer? response)
    {
        if (!DeleteRangeRequest.TryParse(message, out DeleteRangeRequest request))
        {
            return StoreError.Malformed;
        }

        _deletes.Apply(request, response);
        return StoreError.None;
    }
}
