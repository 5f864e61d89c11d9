namespace Keelson.Raft.Log;

/// <summary>
/// The log as consensus needs it: the terms of all entries, the latest entries themselves, and how far the log is
/// durable, committed and handed out. Durable entries may leave memory. The host reads them back when they are needed.
/// </summary>
internal sealed class RaftLog
{
    /// <summary>
    /// The bytes of entries that stay in memory although nobody needs them now. After an election, they serve a member
    /// that is a little behind.
    /// </summary>
    public const long SpareBytesMax = 256 << 10;

    private readonly TermSpans _terms = new();
    private readonly EntryWindow _window = new();
    private readonly ReloadedEntries _reloaded = new();

    /// <summary>The number of bytes above which durable entries leave memory if they were handed out.</summary>
    public required long WindowBytesMax { get; set; }

    /// <summary>
    /// The number of bytes above which durable entries leave memory even if they were not handed out.
    /// </summary>
    public required long BacklogBytesMax { get; init; }

    /// <summary>No other member waits for this one's entries up to here.</summary>
    public LogIndex Replicated { get; set; }

    public EntryId Base => _terms.Base;

    public LogIndex Last => _terms.Last;

    public EntryId LastId => new(Last, _terms.LastTerm);

    public LogIndex Committed { get; private set; }

    /// <summary>The last entry that survives a crash of this member.</summary>
    public LogIndex Durable { get; private set; }

    /// <summary>The last committed entry that was handed out.</summary>
    public LogIndex HandedOut { get; private set; }

    /// <summary>
    /// The last entry that may be handed out. It must be committed, and durable on this member, so that a root record
    /// never contains an entry that the log has lost.
    /// </summary>
    public LogIndex Available => Committed < Durable ? Committed : Durable;

    public Term? TermOf(LogIndex index) => _terms.TermOf(index);

    public bool Holds(EntryId entry) => TermOf(entry.Index) == entry.Term;

    /// <inheritdoc cref="TermSpans.LastAtMost"/>
    public EntryId LastAtMost(LogIndex index, Term term) => _terms.LastAtMost(index, term);

    /// <summary>
    /// Whether a candidate whose log ends with <paramref name="other"/> may receive this member's vote (Raft paper,
    /// section 5.4.1).
    /// </summary>
    public bool IsUpToDate(EntryId other) =>
        other.Term > _terms.LastTerm || (other.Term == _terms.LastTerm && other.Index >= Last);

    public void Append(Entry entry)
    {
        _terms.Append(new EntryId(entry.Index, entry.Term));
        _window.Append(entry);
    }

    public void TruncateFrom(LogIndex index)
    {
        Invariant.Require(index > Committed);
        _terms.TruncateFrom(index);
        _window.TruncateFrom(index);
        _reloaded.Forget();
        if (index.Previous < Durable)
        {
            Durable = index.Previous;
        }
    }

    public void Commit(LogIndex index)
    {
        Invariant.Require(index <= Last);
        if (index > Committed)
        {
            Committed = index;
        }
    }

    public void MarkDurable(LogIndex index)
    {
        Invariant.Require(index <= Last);
        if (index > Durable)
        {
            Durable = index;
        }

        Evict();
    }

    /// <summary>Called when the host needs nothing at or before <paramref name="index"/> any more.</summary>
    public void CompactThrough(LogIndex index)
    {
        Invariant.Require(index <= HandedOut && index <= Durable);
        _terms.CompactThrough(index);
        _window.Evict(index, 0);
    }

    /// <summary>
    /// Called at a restart, when the whole log is durable and the host has applied it up to this index.
    /// </summary>
    public void Resume(LogIndex applied)
    {
        Invariant.Require(applied >= Base.Index && applied <= Last);
        Committed = applied;
        HandedOut = applied;
        MarkDurable(Last);
    }

    /// <summary>
    /// Starts an empty log after the state that another member sent. The state is durable only when the host reports
    /// it.
    /// </summary>
    public void Reset(EntryId start)
    {
        _terms.Reset(start);
        _window.Reset(start.Index.Next);
        _reloaded.Forget();
        Committed = start.Index;
        HandedOut = start.Index;
        Durable = default;
    }

    /// <summary>Whether an entry can be read without waiting for the disk.</summary>
    public bool IsInMemory(LogIndex index) => index >= _window.First;

    /// <summary>The entries that the host must read back; see <see cref="Recalled"/>. Ends a round of reads.</summary>
    public EntryRange[] TakeWanted() => _reloaded.TakeWanted();

    /// <summary>
    /// Receives entries that the host has read back. They are ignored if they were replaced or compacted since.
    /// </summary>
    public void Recalled(LogIndex first, IReadOnlyList<Entry> entries)
    {
        bool holds = entries.Count > 0 && entries[0].Index == first && first > Base.Index
            && entries.All(entry => Holds(new EntryId(entry.Index, entry.Term)));
        _reloaded.Arrived(first, holds ? entries : []);
    }

    /// <summary>
    /// Reads entries from <paramref name="first"/> on: at least one, and otherwise not more than the given bytes.
    /// Returns none if they must be read back first.
    /// </summary>
    public IReadOnlyList<Entry> Read(LogIndex first, LogIndex last, int bytesMax)
    {
        Invariant.Require(first > Base.Index && first <= last && last <= Last);
        if (first < _window.First)
        {
            LogIndex end = last < _window.First ? last : _window.First.Previous;
            return _reloaded.Read(new EntryRange(first, end, bytesMax));
        }

        var entries = new List<Entry>();
        int bytes = 0;
        for (LogIndex index = first; index <= last; index = index.Next)
        {
            Entry entry = _window[index];
            bytes += entry.Bytes;
            if (entries.Count > 0 && bytes > bytesMax)
            {
                break;
            }

            entries.Add(entry);
        }

        return entries;
    }

    /// <summary>Returns the next committed entries; each is returned once.</summary>
    public IReadOnlyList<Entry> TakeCommitted(int bytesMax)
    {
        if (HandedOut >= Available)
        {
            return [];
        }

        IReadOnlyList<Entry> entries = Read(HandedOut.Next, Available, bytesMax);
        if (entries.Count > 0)
        {
            HandedOut = entries[^1].Index;
            Evict();
        }

        return entries;
    }

    private void Evict()
    {
        long done = Math.Min(HandedOut.Value, Durable.Value);
        _window.Evict(new LogIndex(Math.Min(done, Replicated.Value)), SpareBytesMax);
        _window.Evict(new LogIndex(done), WindowBytesMax);
        _window.Evict(Durable, Math.Max(WindowBytesMax, BacklogBytesMax));
    }
}
