using Keelson.Base.Identity;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Finds out whether this member's disk is slow, and on a leader whether the others' are much faster. It follows one
/// entry at a time until it is durable here. If it is committed earlier, a majority has written it without this member,
/// so no message has to carry latencies. Commit loop.
/// </summary>
internal sealed class WriteLatency
{
    /// <summary>A write that takes this long is slow.</summary>
    public const long SlowMilliseconds = 100;

    /// <summary>How many times as long as the others a leader must take to hand over.</summary>
    public const int SlowerFactor = 5;

    /// <summary>Writes are judged after at least this long, so that a single hiccup has no effect.</summary>
    public const long WindowMilliseconds = 5000;

    /// <summary>A member hands over for slowness at most this often, since leading itself may be the cause.</summary>
    public const long HandoverMilliseconds = 600_000;

    /// <summary>An attempt that fails holds up writes for an election timeout.</summary>
    private const long RetryMilliseconds = 60_000;

    private const int SlowWritesMin = 3;

    /// <summary>The share of the time spent on writing that slow writes must have taken.</summary>
    private const double SlowShare = 0.8;

    private TimedEntry? _sample;
    private Window _window;
    private (Term Term, long Milliseconds)? _handover;
    private bool _isSlowerThanOthers;

    /// <summary>Whether the writes of the last window were slow. Any thread.</summary>
    public bool IsSlow { get; private set; }

    /// <summary>Whether <see cref="Observe"/> has anything to do.</summary>
    public bool IsSampling => _sample is not null;

    /// <summary>Called with the last entry of each write.</summary>
    public void Begin(LogIndex index, Term term, long now)
    {
        if (term != _window.Term)
        {
            // The entry may have been replaced, and a follower's commits say nothing about the others' disks.
            (_sample, _window, _isSlowerThanOthers) = (null, new Window(term, now), false);
        }

        _sample ??= new TimedEntry(index, now, CommittedAt: null);
    }

    public void Observe(LogIndex durable, LogIndex committed, long now)
    {
        if (_sample is not { } sample)
        {
            return;
        }

        if (durable >= sample.Index)
        {
            _sample = null;
            Add(now - sample.BeganAt, (sample.CommittedAt ?? now) - sample.BeganAt, now);
        }
        else if (committed >= sample.Index && sample.CommittedAt is null)
        {
            _sample = sample with { CommittedAt = now };
        }
    }

    /// <summary>True, once, when the leader of this term should hand over.</summary>
    public bool TakeHandover(Term term, long now)
    {
        bool isPaused = _handover is { } last
            && now - last.Milliseconds < (last.Term == term ? RetryMilliseconds : HandoverMilliseconds);
        if (!_isSlowerThanOthers || isPaused)
        {
            return false;
        }

        (_isSlowerThanOthers, _handover) = (false, (term, now));
        return true;
    }

    private void Add(long own, long others, long now)
    {
        _window.Writes++;
        _window.Own += own;
        _window.Others += others;
        if (own >= SlowMilliseconds)
        {
            _window.SlowWrites++;
            _window.Slow += own;
        }

        if (now - _window.BeganAt >= WindowMilliseconds && _window.Writes >= SlowWritesMin)
        {
            IsSlow = _window.SlowWrites >= SlowWritesMin && _window.Slow >= SlowShare * _window.Own;
            _isSlowerThanOthers = IsSlow && _window.Own >= SlowerFactor * _window.Others;
            _window = new Window(_window.Term, now);
        }
    }

    private readonly record struct TimedEntry(LogIndex Index, long BeganAt, long? CommittedAt);

    /// <summary>Counts, and sums of milliseconds: of all writes here, of the slow ones, and until commits.</summary>
    private record struct Window(
        Term Term, long BeganAt, int Writes = 0, int SlowWrites = 0, long Own = 0, long Slow = 0, long Others = 0);
}
