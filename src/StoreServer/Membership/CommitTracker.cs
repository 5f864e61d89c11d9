using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Raft.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>Follows what a running member knows to be committed, and keeps its <see cref="CommitNote"/>.</summary>
internal sealed class CommitTracker(MemberStart start, MemberPlatform platform)
{
    private readonly Lock _lock = new();
    private readonly LoopSignal _changed = new(platform.Time);
    private EntryId _last = start.Committed.Last;
    private IReadOnlyList<TermStart> _starts = start.Committed.Starts;
    private EntryId _noted = start.Committed.Last;
    private EntryId _lastWrite = start.Committed.LastWrite;
    private Revision? _revision;
    private volatile bool _hasOthers;
    private bool _isFailing;

    public EntryId Last
    {
        get
        {
            lock (_lock)
            {
                return _last;
            }
        }
    }

    public CommittedTerms Read()
    {
        lock (_lock)
        {
            return new CommittedTerms(_last, _starts) { LastWrite = _lastWrite };
        }
    }

    /// <summary>Called for each published state.</summary>
    public void Follow(StoreState state, MemberRoster roster)
    {
        lock (_lock)
        {
            if (state.AppliedIndex >= _last.Index)
            {
                (_last, _starts) = (new EntryId(state.AppliedIndex, state.AppliedTerm), roster.Terms);
                if (state.Revision > _revision)
                {
                    _lastWrite = _last;
                }
            }

            _revision = state.Revision;
        }

        // Nobody can contradict a single member, so it is spared the writes.
        _hasOthers = roster.Members.Count > 1;
        if (_hasOthers)
        {
            _changed.Set();
        }
    }

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await _changed.WaitAsync(Timeout.InfiniteTimeSpan, stopping);
            TryNote();
            await Task.Delay(CommitNote.Interval, platform.Time, stopping).IgnoreCancellation();
        }

        TryNote();
    }

    private void TryNote()
    {
        CommittedTerms terms = Read();
        if (!_hasOthers || terms.Last == _noted)
        {
            return;
        }

        try
        {
            new CommitNote(start.Origin.Generation.Id, terms).Write(platform.Notes);
            (_noted, _isFailing) = (terms.Last, false);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            if (!_isFailing)
            {
                platform.Logger.NoteNotWritten(CommitNote.FileName, exception.Message);
            }

            _isFailing = true;
        }
    }
}
