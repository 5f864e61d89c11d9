using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;
using Keelson.Store.Watch;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The state while a batch is applied. It belongs to the thread that applies; readers see only the
/// <see cref="StoreState"/> that <see cref="Publish"/> creates.
/// </summary>
/// <remarks>
/// Every request that may change keys runs between <see cref="BeginRequest"/> and <see cref="EndRequest"/>. All its
/// changes have the same main revision, which is used up only if there was a change.
/// </remarks>
internal sealed class WorkingState
{
    private readonly PageStore _pages;
    private readonly List<EndedLease> _endedLeases = [];
    private StoreState _published;
    private int _changeCount;
    private long _recordedBytes;

    public WorkingState(PageStore pages, HistoryStore history, StoreState state)
    {
        _pages = pages;
        _published = state;
        History = history;
        Keys = new EditableTree(pages, state.Keys);
        Leases = new EditableTree(pages, state.Leases);
        LeaseKeys = new EditableTree(pages, state.LeaseKeys);
        LeaseDeadlines = new EditableTree(pages, state.LeaseDeadlines);
        Settings = new EditableTree(pages, state.Settings);
        Versions = new VersionReader(pages);
        Scope = new ReadScope(pages);
        Ranges = new RangeReader(pages, history, Scope);
        Cursor = new TreeCursor(pages);
        Detachments = new LateDetachments(this, pages);
        Revision = state.Revision;
        CompactRevision = state.CompactRevision;
        ClusterTimeMilliseconds = state.ClusterTimeMilliseconds;
        Alarms = state.Alarms;
        IsProtected = state.IsProtected;
        AuthIndex = state.AuthIndex;
        (Skipped, Jump, JumpClock) = (state.Skipped, state.Jump, state.JumpClock);
        pages.Revisions.Add(state.Revision, pages.Batch - 1);
    }

    public HistoryStore History { get; }

    public EditableTree Keys { get; }

    public EditableTree Leases { get; }

    public EditableTree LeaseKeys { get; }

    public EditableTree LeaseDeadlines { get; }

    public EditableTree Settings { get; }

    /// <summary>Finds versions in the working trees.</summary>
    public VersionReader Versions { get; }

    public ReadScope Scope { get; }

    public RangeReader Ranges { get; }

    public TreeCursor Cursor { get; }

    public LateDetachments Detachments { get; }

    public OperationCounts Operations { get; } = new();

    /// <summary>Bytes written to the history since the start, and those of settings; any thread.</summary>
    public long RecordedBytes => Volatile.Read(ref _recordedBytes);

    /// <summary>The total bytes of frames that entered the history after their batch.</summary>
    public long EnteredBytes { get; private set; }

    /// <summary>The newest complete revision.</summary>
    public Revision Revision { get; private set; }

    /// <summary>The revision at which a restore ends, even within a batch.</summary>
    public long LastRevision { get; init; } = long.MaxValue;

    public bool HasReachedEnd => Revision.Value >= LastRevision;

    public long CompactRevision { get; set; }

    public long ClusterTimeMilliseconds { get; set; }

    public AlarmFlags Alarms { get; set; }

    /// <inheritdoc cref="StoreState.IsProtected"/>
    public bool IsProtected { get; set; }

    /// <inheritdoc cref="StoreState.AuthIndex"/>
    public LogIndex AuthIndex { get; set; }

    /// <inheritdoc cref="StoreState.Skipped"/>
    public RevisionGap? Skipped { get; set; }

    /// <inheritdoc cref="StoreState.Jump"/>
    public JumpTime Jump { get; set; }

    /// <inheritdoc cref="StoreState.JumpClock"/>
    public long? JumpClock { get; set; }

    /// <summary>Whether the batch changes <see cref="AuthSettings"/>.</summary>
    public bool HasAuthChanges { get; set; }

    public bool HasChanges => _changeCount > 0;

    /// <inheritdoc cref="StoreState.Before"/>
    public StoreState? Before { get; private set; }

    /// <inheritdoc cref="StoreState.Ended"/>
    public EndedLeases? Ended { get; private set; }

    /// <summary>
    /// Whether a state without the current request's changes is available for reads of earlier revisions.
    /// </summary>
    public bool KeepsRequestStart => !HasChanges || Before?.Revision == Revision;

    /// <summary>
    /// The revision that a read within the current request sees, which includes the request's own changes.
    /// </summary>
    public Revision CurrentRevision => HasChanges ? Revision.Next() : Revision;

    public ReadView View => new(Keys.Root, CurrentRevision, CompactRevision, Before, Ended);

    /// <summary>Sets a revision after that of the last change, as a backup requires.</summary>
    public void MoveTo(Revision revision)
    {
        Invariant.Require(revision >= Revision && _changeCount == 0);
        Revision = revision;
    }

    public void BeginRequest() => Invariant.Require(_changeCount == 0);

    /// <summary>The revision of the request's next change.</summary>
    public ChangeRevision NextChange() => new(Revision.Value + 1, _changeCount++);

    /// <summary>The revision of the first of several changes.</summary>
    public ChangeRevision NextChanges(int count)
    {
        ChangeRevision first = NextChange();
        _changeCount += count - 1;
        return first;
    }

    public void EndRequest()
    {
        Operations.EndRun();
        Revision = CurrentRevision;
        _changeCount = 0;
    }

    /// <summary>
    /// Finds the newest version of a key; false if there is none or it is a tombstone. <see cref="RecordFound"/> may
    /// follow.
    /// </summary>
    /// <param name="records">Whether <see cref="RecordFound"/> follows almost always.</param>
    public bool TryFindNewest(ReadOnlySpan<byte> key, bool records, out VersionEntry entry)
    {
        if (!Keys.TryFindNewest(key, records, out ChangeRevision revision, out ReadOnlySpan<byte> payload))
        {
            entry = default;
            return false;
        }

        entry = VersionEntry.Read(revision, payload);
        if (Ended?.Have(entry) == true)
        {
            WriteTombstones(new KeyInterval(key, default));
            return TryFindNewest(key, records, out entry);
        }

        return !entry.Tombstone;
    }

    /// <summary>From now on the keys of a lease count as deleted, although the tree has no tombstones.</summary>
    public void Add(EndedLease lease)
    {
        if (!_endedLeases.Contains(lease))
        {
            _endedLeases.Add(lease);
            Ended = new EndedLeases([.. _endedLeases.Select(static ended => (ended.Id, ended.First.Main))]);
        }
    }

    /// <summary>How many keys of an interval are deleted although the tree does not have their tombstones.</summary>
    public long CountUnwritten(scoped KeyInterval interval)
    {
        long count = 0;
        foreach (EndedLease lease in _endedLeases)
        {
            count += lease.CountUnwritten(interval);
        }

        return count;
    }

    /// <summary>
    /// Called before the tree drops an interval. Returns the ended leases with keys in it, whose tombstones are left to
    /// the caller.
    /// </summary>
    public EndedLease[] LeaveTombstones(scoped KeyInterval interval)
    {
        List<EndedLease> leases = [];
        foreach (EndedLease lease in _endedLeases)
        {
            if (lease.CountUnwritten(interval) > 0)
            {
                lease.Leave(interval);
                leases.Add(lease);
            }
        }

        return [.. leases];
    }

    /// <summary>
    /// Writes the tombstones that are still missing in an interval. Called before its keys are changed.
    /// </summary>
    public void WriteTombstones(scoped KeyInterval interval)
    {
        foreach (EndedLease lease in _endedLeases)
        {
            lease.Write(interval);
        }
    }

    /// <summary>
    /// Adds a change to the history, and to the tree as the newest version of the key that <see cref="TryFindNewest"/>
    /// has just found.
    /// </summary>
    public void RecordFound(ReadOnlySpan<byte> key, VersionEntry entry, ReadOnlySpan<byte> value)
    {
        AppendHistory(key, entry, value);
        Span<byte> payload = stackalloc byte[VersionEntry.PayloadBytesMax];
        Keys.InsertFound(key, entry.Modified, payload[..entry.WritePayload(payload)], live: !entry.Tombstone);
    }

    /// <summary>Settings are stored only in the tree, but must count towards checkpoints and the quota too.</summary>
    public void CountSettings(int bytes) => Volatile.Write(ref _recordedBytes, _recordedBytes + bytes);

    /// <summary>
    /// Adds a tombstone to every key of an interval that exists, or only to selected ones, and returns how many. The
    /// history has them already, or gets them later.
    /// </summary>
    public int InsertTombstones(scoped KeyInterval interval, ChangeRevision first, ILiveSelection? selection = null)
    {
        Span<byte> payload = stackalloc byte[VersionEntry.PayloadBytesMax];
        int length = VersionEntry.DeletedBy(first).WritePayload(payload);
        return Keys.InsertAboveLive(
            interval.Start, interval.ToEnd ? default : interval.End, first, payload[..length], selection);
    }

    /// <summary>Adds a change to the history alone.</summary>
    public void AppendHistory(ReadOnlySpan<byte> key, VersionEntry entry, ReadOnlySpan<byte> value)
    {
        HistoryFlags flags = entry.Tombstone ? HistoryFlags.Tombstone : HistoryFlags.None;
        KeyValueView keyValue = entry.ToKeyValue(key, value);
        int bytes = KeyValueCodec.Size(keyValue);
        KeyValueCodec.Write(keyValue, AppendHistory(entry.Modified, flags, bytes));
    }

    private Span<byte> AppendHistory(ChangeRevision change, HistoryFlags flags, int bytes)
    {
        Volatile.Write(ref _recordedBytes, _recordedBytes + bytes);
        return Before is null ? History.Append(change, flags, bytes) : History.Pending.Append(change, flags, bytes);
    }

    /// <summary>Adds a deletion to the history, and returns the space into which the caller writes its key.</summary>
    public Span<byte> AppendTombstone(ChangeRevision change, int keyLength)
    {
        int bytes = KeyValueCodec.TombstoneSize(keyLength, change.Revision);
        return KeyValueCodec.WriteTombstone(
            keyLength, change.Revision, AppendHistory(change, HistoryFlags.Tombstone, bytes));
    }

    /// <summary>
    /// From here on, changes are pending until the history reaches them. Keeps the published and the current trees
    /// readable until the returned pin is disposed.
    /// </summary>
    public PagePin BeginPending()
    {
        Invariant.Require(KeepsRequestStart);
        StoreState published = _published;
        PagePin pin = PinCurrent(out StoreState current);
        if (!HasChanges)
        {
            Before = current with { Revision = Revision, Before = Before ?? published };
        }

        return pin;
    }

    /// <summary>
    /// Freezes the current trees. Keeps them and the published ones readable until the returned pin is disposed.
    /// </summary>
    public PagePin PinCurrent(out StoreState current)
    {
        StoreState published = _published;
        current = FreezePart();
        return _pages.Pin(
            current.Keys, current.LeaseKeys,
            published.Keys, published.Leases, published.LeaseKeys, published.LeaseDeadlines, published.Settings);
    }

    /// <summary>Adds the deletion of a key to the history, before the pending changes.</summary>
    public void EnterTombstone(ChangeRevision change, KeyView key)
    {
        int bytes = KeyValueCodec.TombstoneSize(key.Length, change.Revision);
        Volatile.Write(ref _recordedBytes, _recordedBytes + bytes);
        EnteredBytes += HistoryFrameLayout.HeaderBytes + bytes;
        key.CopyTo(KeyValueCodec.WriteTombstone(
            key.Length, change.Revision, History.Append(change, HistoryFlags.Tombstone, bytes)));
    }

    /// <summary>Moves a pending change or batch end into the history.</summary>
    public void EnterHistory(HistoryFrame frame)
    {
        EnteredBytes += frame.Bytes.Length;
        if (HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end))
        {
            History.EndBatch(end.Index, end.Term, end.ClusterTimeMilliseconds);
            return;
        }

        History.Copy(frame);
    }

    /// <summary>Called when nothing is pending any more: history and tree are complete.</summary>
    public void EndPending()
    {
        Before = null;
        Ended = null;
        _endedLeases.Clear();
        _published = _published with { ChainHash = History.Position.ChainHash };
    }

    private ulong EndBatch(LogIndex index, Term term)
    {
        if (Before is null)
        {
            return History.EndBatch(index, term, ClusterTimeMilliseconds);
        }

        Span<byte> payload = History.Pending.Append(
            ChangeRevision.LastOf(Revision), HistoryFlags.BatchEnd, HistoryFrameLayout.BatchEndBytes);
        new HistoryBatchEnd(index, term, ClusterTimeMilliseconds, ChainHash: 0).Write(payload);
        return _published.ChainHash;
    }

    /// <summary>
    /// Ends the batch: completes the history, freezes the pages and returns the state that readers may see.
    /// </summary>
    public StoreState Publish(LogIndex index, Term term)
    {
        ulong chainHash = EndBatch(index, term);
        _pages.Revisions.Add(Revision, _pages.Batch);
        _pages.Freeze();
        if (HasAuthChanges)
        {
            AuthIndex = index;
        }

        HasAuthChanges = false;
        _published = new StoreState
        {
            Keys = Keys.Root,
            Leases = Leases.Root,
            LeaseKeys = LeaseKeys.Root,
            LeaseDeadlines = LeaseDeadlines.Root,
            Settings = Settings.Root,
            Revision = Revision,
            CompactRevision = CompactRevision,
            AppliedIndex = index,
            AppliedTerm = term,
            ClusterTimeMilliseconds = ClusterTimeMilliseconds,
            ChainHash = chainHash,
            Before = Before,
            Ended = Ended,
            Alarms = Alarms,
            IsProtected = IsProtected,
            AuthIndex = AuthIndex,
            Skipped = Skipped,
            Jump = Jump,
            JumpClock = JumpClock,
        };
        return _published;
    }

    /// <summary>
    /// Publishes a state that another member sent. The trees and the history are already complete, and the rest comes
    /// from <paramref name="metadata"/>.
    /// </summary>
    public StoreState PublishReceived(StoreState metadata)
    {
        _published = PublishPart() with
        {
            Revision = metadata.Revision,
            CompactRevision = metadata.CompactRevision,
            AppliedIndex = metadata.AppliedIndex,
            AppliedTerm = metadata.AppliedTerm,
            ClusterTimeMilliseconds = metadata.ClusterTimeMilliseconds,
            ChainHash = metadata.ChainHash,
            Alarms = metadata.Alarms,
        };
        return _published;
    }

    /// <summary>
    /// Publishes the current trees with the metadata of the last batch: after work between batches, or in the middle of
    /// loading a state that is not readable yet.
    /// </summary>
    public StoreState PublishPart()
    {
        _published = FreezePart();
        return _published;
    }

    private StoreState FreezePart()
    {
        History.SealPending();
        _pages.Freeze();
        return _published with
        {
            Keys = Keys.Root,
            Leases = Leases.Root,
            LeaseKeys = LeaseKeys.Root,
            LeaseDeadlines = LeaseDeadlines.Root,
            Settings = Settings.Root,
            Before = Before,
            Ended = Ended,
            IsProtected = IsProtected,
            AuthIndex = AuthIndex,
        };
    }
}
