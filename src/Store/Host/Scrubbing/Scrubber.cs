using Keelson.Base.Seams;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>Runs a <see cref="ScrubPass"/> in each interval, in short steps. Maintenance thread.</summary>
internal sealed class Scrubber(
    IDisk disk, IClock clock, StoreOptions options, KnownDamage damage, Func<ScrubPass> createPass) : IDisposable
{
    private const long StepMilliseconds = 4;
    private const long StepBytes = 4 << 20;

    /// <summary>
    /// A pause is this many times as long as its step, so a scrub has the disk for 2.5 % of the time.
    /// </summary>
    private const int PauseFactor = 39;

    /// <summary>A step may have met a stall, or a suspended machine.</summary>
    private const long PauseMillisecondsMax = 10_000;

    /// <summary>A program that has just started has other things to read, and may end soon.</summary>
    private const long StartMilliseconds = 60_000;

    /// <summary>Some timers cannot run for longer than weeks.</summary>
    private const long SleepMillisecondsMax = TimeSpan.MillisecondsPerDay;

    private long _dueMilliseconds = clock.MonotonicMilliseconds + Math.Min(StartMilliseconds, IntervalOf(options));
    private long _beganMilliseconds;
    private bool _hasReadNote;
    private ScrubPass? _pass;
    private IEnumerator<int>? _pieces;
    private StoreDamageException? _knownAtStart;

    /// <inheritdoc cref="ScrubPass.WalkedFiles"/>
    public IReadOnlyList<string> WalkedFiles => _pass?.WalkedFiles ?? [];

    /// <summary>Shortens a sleep, so that it ends when the next step is due.</summary>
    public TimeSpan Limit(TimeSpan sleep)
    {
        if (options.ScrubInterval is null)
        {
            return sleep;
        }

        long milliseconds = Math.Clamp(_dueMilliseconds - clock.MonotonicMilliseconds, 1, SleepMillisecondsMax);
        var untilDue = TimeSpan.FromMilliseconds(milliseconds);
        return sleep == Timeout.InfiniteTimeSpan || untilDue < sleep ? untilDue : sleep;
    }

    /// <summary>Does a step if one is due.</summary>
    public void Step()
    {
        if (options.ScrubInterval is null || clock.MonotonicMilliseconds < _dueMilliseconds || TryPostpone())
        {
            return;
        }

        if (_pieces is null)
        {
            _pass = createPass();
            _pieces = _pass.Run().GetEnumerator();
            _beganMilliseconds = clock.MonotonicMilliseconds;
            _knownAtStart = damage.First;
        }

        try
        {
            if (!TryContinue(_pieces))
            {
                EndPass();
                damage.Forget(_knownAtStart);
                ScrubNote.Write(disk, clock.Now);
                options.Scrubbed(clock.Now);
            }
        }
        catch (StoreDamageException found)
        {
            EndPass();
            damage.Report(found);
        }
    }

    public void Dispose() => _pieces?.Dispose();

    private static long IntervalOf(StoreOptions options) => (long)(options.ScrubInterval?.TotalMilliseconds ?? 0);

    /// <summary>
    /// The first pass waits for the rest of an earlier run's interval. A wrong clock only hastens it.
    /// </summary>
    private bool TryPostpone()
    {
        if (_hasReadNote)
        {
            return false;
        }

        _hasReadNote = true;
        if (damage.First is not null || clock.Now - ScrubNote.Read(disk) is not { Ticks: >= 0 } age)
        {
            return false;
        }

        _dueMilliseconds = clock.MonotonicMilliseconds + IntervalOf(options) - (long)age.TotalMilliseconds;
        return true;
    }

    /// <summary>False at the end of the pass.</summary>
    private bool TryContinue(IEnumerator<int> pieces)
    {
        long started = clock.MonotonicMilliseconds;
        long bytes = 0;
        while (pieces.MoveNext())
        {
            bytes += pieces.Current;
            long elapsed = clock.MonotonicMilliseconds - started;
            if (pieces.Current == ScrubPass.Waits || bytes >= StepBytes || elapsed >= StepMilliseconds)
            {
                _dueMilliseconds = started + elapsed + Math.Min(PauseFactor * (elapsed + 1), PauseMillisecondsMax);
                return true;
            }
        }

        return false;
    }

    private void EndPass()
    {
        _pieces?.Dispose();
        (_pass, _pieces) = (null, null);
        _dueMilliseconds = Math.Max(
            _beganMilliseconds + IntervalOf(options), clock.MonotonicMilliseconds + (PauseFactor * StepMilliseconds));
    }
}
