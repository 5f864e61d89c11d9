using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>
/// Tracks the live bytes of each segment file. A page becomes garbage with the first checkpoint that no longer reaches
/// it, and not when it is replaced in memory: after a crash the last checkpoint's table must match its tree.
/// </summary>
internal sealed partial class PageStore
{
    private const long NoCheckpoint = -1;

    /// <summary>Sorted by number. The runtime's SortedList would add a millisecond to each program start.</summary>
    private readonly List<TreeSegment> _segments = [];

    private readonly Dictionary<int, long> _deadBytes = [];
    private readonly List<int> _diedDuringCheckpoint = [];
    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly List<ClosingSegment> _closing = new(4);
    private long _checkpointBatch = NoCheckpoint;
    private long _lastCheckpointBatch;
    private int _appendSegment;

    /// <summary>The segment files as of the last checkpoint, by number, for the store's root record.</summary>
    public IReadOnlyList<TreeSegment> Segments
    {
        get
        {
            lock (_lock)
            {
                return _segments.ToArray();
            }
        }
    }

    /// <summary>The highest number of a segment file; 0 without one.</summary>
    public int LastSegment
    {
        get
        {
            lock (_lock)
            {
                return LastSegmentLocked();
            }
        }
    }

    /// <summary>
    /// Whether pages that the last batch has replaced keep a file that has no live page. They do so until the next
    /// batch ends.
    /// </summary>
    public bool LastBatchKeepsAFile
    {
        get
        {
            lock (_lock)
            {
                return _replacedBefore.Exists(
                    frame => FindLocked(_frames[frame].DiskSegment) is >= 0 and var at && _segments[at].LiveBytes == 0);
            }
        }
    }

    /// <summary>Loads the segment table of the root record that the store starts from.</summary>
    public void LoadSegments(IReadOnlyList<TreeSegment> segments)
    {
        lock (_lock)
        {
            _segments.AddRange(segments);
            ChoosePatchShareLocked();
        }
    }

    /// <summary>
    /// Removes a segment without live bytes from the table, so that its file can be deleted. Called when no root slot
    /// names it any more. False while a reader or a pin may still read from it.
    /// </summary>
    public bool TryForget(int segment)
    {
        lock (_lock)
        {
            // The highest number stays in the table: the next segment must not take the name of a file that the older
            // root slot still reaches.
            int position = FindLocked(segment);
            if (_segments[position].LiveBytes != 0 || segment == LastSegmentLocked() || IsInUseLocked(segment))
            {
                return false;
            }

            _segments.RemoveAt(position);
            // A reader that has a page's old address may still be about to open the file.
            _closing.Add(new ClosingSegment(segment, _epochs.Stamp()));
            return true;
        }
    }

    /// <summary>Begins a checkpoint of frozen roots; returns the segment to which it appends.</summary>
    internal TreeSegment BeginCheckpoint(IReadOnlySet<int> relocate, out Dictionary<int, long> deadBytes)
    {
        lock (_lock)
        {
            Invariant.Require(_checkpointBatch == NoCheckpoint);
            _checkpointBatch = Batch - 1;
            _lastCheckpointBatch = _checkpointBatch;
            deadBytes = new Dictionary<int, long>(_deadBytes);
            _deadBytes.Clear();
            int open = FindLocked(_appendSegment);
            return open >= 0 && !relocate.Contains(_appendSegment)
                ? _segments[open]
                : new TreeSegment(Math.Max(LastSegmentLocked() + 1, _options.FirstSegment), 0, 0);
        }
    }

    /// <summary>
    /// Called when all pages are durable: updates the addresses of the frames and the live bytes of the segments.
    /// </summary>
    internal void CompleteCheckpoint(Dictionary<int, SavedPage> written, Dictionary<int, long> deadBytes)
    {
        lock (_lock)
        {
            foreach ((int segment, long bytes) in deadBytes)
            {
                AddLiveLocked(segment, -bytes);
            }

            foreach ((int frame, SavedPage saved) in written)
            {
                ReplaceSavedLocked(ref _frames[frame], saved);
            }

            EndCheckpointLocked();
            ChoosePatchShareLocked();
        }
    }

    /// <summary>Called when a checkpoint is given up: pages stay dirty, and the next one counts the garbage.</summary>
    internal void AbandonCheckpoint(Dictionary<int, long> deadBytes)
    {
        lock (_lock)
        {
            foreach ((int segment, long bytes) in deadBytes)
            {
                _deadBytes[segment] = _deadBytes.GetValueOrDefault(segment) + bytes;
            }

            EndCheckpointLocked();
        }
    }

    // An image or a record that is used again was counted as garbage when its page was copied, and now comes back.
    private void ReplaceSavedLocked(ref Frame entry, SavedPage saved)
    {
        if (entry.DiskSegment == 0)
        {
            Interlocked.Add(ref _dirtyBytes, -Bytes(entry.Address).Length);
        }
        else
        {
            AddLiveLocked(entry, sign: -1);
        }

        SetSavedLocked(ref entry, saved);
        if (saved.Patch.IsNull)
        {
            AppendLocked(saved.Address);
        }

        AddLiveLocked(entry, sign: 1);
    }

    private void EndCheckpointLocked()
    {
        _checkpointBatch = NoCheckpoint;
        foreach (int frame in _diedDuringCheckpoint)
        {
            CountDeadPageLocked(frame);
        }

        _diedDuringCheckpoint.Clear();
    }

    // Counts the pages that this batch replaced as garbage, while their frames still have their addresses.
    private void CountDeadPagesLocked()
    {
        foreach (int frame in _replacedNow)
        {
            if (_checkpointBatch != NoCheckpoint && _frames[frame].CreatedBatch <= _checkpointBatch)
            {
                // The checkpoint's roots reach this page, and completing the checkpoint may change its address.
                _diedDuringCheckpoint.Add(frame);
            }
            else
            {
                CountDeadPageLocked(frame);
            }
        }
    }

    private void CountDeadPageLocked(int frame)
    {
        ref Frame entry = ref _frames[frame];
        if (entry.DiskSegment != 0)
        {
            CountDeadLocked(entry.Disk);
            foreach (PageAddress record in EarlierRecords(entry))
            {
                CountDeadLocked(record);
            }
        }
    }

    private void CountDeadLocked(PageAddress address) =>
        _deadBytes[address.Segment] = _deadBytes.GetValueOrDefault(address.Segment) + address.Length;

    private void AddLiveLocked(in Frame entry, int sign)
    {
        AddLiveLocked(entry.DiskSegment, sign * entry.DiskLength);
        foreach (PageAddress record in EarlierRecords(entry))
        {
            AddLiveLocked(record.Segment, sign * record.Length);
        }
    }

    private void AddLiveLocked(int number, long bytes)
    {
        int position = FindLocked(number);
        TreeSegment segment = _segments[position];
        Invariant.Require(segment.LiveBytes + bytes >= 0 && segment.LiveBytes + bytes <= segment.Bytes);
        _segments[position] = segment with { LiveBytes = segment.LiveBytes + bytes };
    }

    private void AppendLocked(PageAddress address)
    {
        int position = FindLocked(address.Segment);
        if (position < 0)
        {
            position = ~position;
            _segments.Insert(position, new TreeSegment(address.Segment, 0, 0));
        }

        TreeSegment segment = _segments[position];
        _segments[position] = segment with { Bytes = Math.Max(segment.Bytes, address.Offset + address.Length) };
        _appendSegment = Math.Max(_appendSegment, address.Segment);
    }

    private int LastSegmentLocked() => _segments.Count == 0 ? 0 : _segments[^1].Number;

    /// <summary>
    /// A segment's index in the table; if it is absent, the bitwise complement of its insertion point.
    /// </summary>
    private int FindLocked(int number)
    {
        int low = 0;
        int high = _segments.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _segments[middle].Number < number ? (middle + 1, high) : (low, middle);
        }

        return low < _segments.Count && _segments[low].Number == number ? low : ~low;
    }

    private bool IsInUseLocked(int segment)
    {
        foreach (RetiredPage page in _retiredPages)
        {
            if (page.Frame != 0 && _frames[page.Frame].DiskSegment == segment)
            {
                return true;
            }
        }

        return _pinnedPages.Exists(page => _frames[page.Frame].DiskSegment == segment)
            || _replacedBefore.Exists(frame => _frames[frame].DiskSegment == segment)
            || _checkpointBatch != NoCheckpoint;
    }

    private void CloseUnusedLocked(long oldest)
    {
        for (int index = _closing.Count - 1; index >= 0; index--)
        {
            if (_closing[index].Stamp < oldest)
            {
                _files.Close((ulong)_closing[index].Segment);
                _closing.RemoveAt(index);
            }
        }
    }

    private readonly record struct ClosingSegment(int Segment, long Stamp);
}
