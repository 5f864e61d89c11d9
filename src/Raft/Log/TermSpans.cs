namespace Keelson.Raft.Log;

/// <summary>
/// The term of every entry in the log, stored as the first index of each term. A log has only as many spans as it had
/// leaders, so all of them stay in memory.
/// </summary>
/// <remarks>
/// Example: entries 1 to 4 have term 1, and entries 5 to 9 have term 3. The spans are (1, term 1) and (5, term 3).
/// </remarks>
internal sealed class TermSpans
{
    private readonly List<EntryId> _spans = [];

    /// <summary>The entry before the first one of the log. Its term is known, but its payload may be gone.</summary>
    public EntryId Base { get; private set; }

    public LogIndex Last { get; private set; }

    public Term LastTerm => _spans.Count > 0 ? _spans[^1].Term : Base.Term;

    /// <summary>
    /// The term of an entry; null if the index is not between <see cref="Base"/> and <see cref="Last"/>.
    /// </summary>
    public Term? TermOf(LogIndex index)
    {
        if (index < Base.Index || index > Last)
        {
            return null;
        }

        int span = FindSpan(index);
        return span < 0 ? Base.Term : _spans[span].Term;
    }

    /// <summary>
    /// The last entry at or before <paramref name="index"/> with a term of at most <paramref name="term"/>, not before
    /// the start of the log. Leader and follower use it to skip entries that cannot match.
    /// </summary>
    public EntryId LastAtMost(LogIndex index, Term term)
    {
        LogIndex at = index < Last ? index : Last;
        for (int span = FindSpan(at); span >= 0; span--)
        {
            if (_spans[span].Term <= term)
            {
                return new EntryId(at, _spans[span].Term);
            }

            at = _spans[span].Index.Previous;
        }

        return Base;
    }

    public void Append(EntryId entry)
    {
        Invariant.Require(entry.Index == Last.Next && entry.Term >= LastTerm);
        if (_spans.Count == 0 || entry.Term > _spans[^1].Term)
        {
            _spans.Add(entry);
        }

        Last = entry.Index;
    }

    public void TruncateFrom(LogIndex index)
    {
        Invariant.Require(index > Base.Index);
        _spans.RemoveAll(span => span.Index >= index);
        if (index.Previous < Last)
        {
            Last = index.Previous;
        }
    }

    /// <summary>Removes the entries up to <paramref name="index"/>, except the term of the last one.</summary>
    public void CompactThrough(LogIndex index)
    {
        Invariant.Require(index <= Last);
        if (index <= Base.Index)
        {
            return;
        }

        Term term = TermOf(index)!.Value;
        int span = FindSpan(index);
        _spans.RemoveRange(0, span);
        _spans[0] = new EntryId(index.Next, _spans[0].Term);
        if (_spans[0].Index > Last || (_spans.Count > 1 && _spans[1].Index == index.Next))
        {
            _spans.RemoveAt(0);
        }

        Base = new EntryId(index, term);
    }

    /// <summary>Starts an empty log after an entry that it may never have contained.</summary>
    public void Reset(EntryId start)
    {
        _spans.Clear();
        Base = start;
        Last = start.Index;
    }

    // The span that contains the index; -1 for the base.
    private int FindSpan(LogIndex index)
    {
        int low = 0;
        int high = _spans.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_spans[middle].Index <= index)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }
}
