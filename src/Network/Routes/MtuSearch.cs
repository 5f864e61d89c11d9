namespace Keelson.Network.Routes;

/// <summary>
/// Finds the largest packet that one path carries, by probes alone: a path may drop large packets without a word
/// (RFC 8899). Each probe is followed by a small one, which tells a narrow path from a peer that is down.
/// </summary>
/// <param name="floor">The least MTU that a route may get.</param>
/// <param name="ceiling">The MTU of the link that the path begins with.</param>
/// <param name="known">The result of an earlier process; null for none.</param>
internal sealed class MtuSearch(int floor, int ceiling, int? known)
{
    /// <summary>How often a path is checked again.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>A size is too large after this many losses, each while the small probe came back.</summary>
    private const int LossesMax = 3;

    /// <summary>After this many probes without any reply, a path is left alone for a while.</summary>
    private const int SilencesMax = 4;

    /// <summary>A path is silent after it has been left alone this often, without a reply in between.</summary>
    private const int PausesMax = 3;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(15);

    private int _largestPassed;
    private int _smallestLost = ceiling + 1;
    private int _size = Math.Min(known ?? ceiling, ceiling);
    private int _losses;
    private int _silences;
    private int _pauses;
    private TimeSpan _pause = FirstPause;

    /// <summary>The link's until the path has proven narrower.</summary>
    public int Mtu { get; private set; } = Math.Min(known ?? ceiling, ceiling);

    /// <summary>Small packets pass, but not even those of the least MTU.</summary>
    public bool IsTooNarrow { get; private set; }

    /// <summary>Whether several probes in a row have had no reply.</summary>
    public bool MissesReplies => _pauses > 0;

    /// <summary>Whether not even small packets have come back for a while; null until that is known.</summary>
    public bool? IsSilent { get; private set; }

    /// <summary>When the next probe is to be sent.</summary>
    public DateTimeOffset DueAt { get; private set; }

    /// <summary>The size of the probe to send now; null for none.</summary>
    public int? TakeProbe(DateTimeOffset now)
    {
        if (now < DueAt)
        {
            return null;
        }

        if (++_silences <= SilencesMax)
        {
            return _size;
        }

        // A new tunnel may need a moment, and a firewall may drop all pings for good.
        Restart(now + _pause);
        _pause = TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, LongestPause.Ticks));
        _pauses = Math.Min(_pauses + 1, PausesMax);
        if (_pauses == PausesMax)
        {
            IsSilent = true;
        }

        return null;
    }

    /// <summary>The reply to a probe has come.</summary>
    public void Pass(int size, DateTimeOffset now)
    {
        (IsSilent, _pauses) = (false, 0);
        if (size == _size && now >= DueAt)
        {
            _largestPassed = size;
            Advance(now);
        }
    }

    /// <summary>The reply to the small probe has come, which was sent after the one of this size.</summary>
    public void PassSmall(int size, DateTimeOffset now)
    {
        (IsSilent, _pauses) = (false, 0);
        if (size != _size || now < DueAt)
        {
            return;
        }

        _silences = 0;
        if (++_losses == LossesMax)
        {
            _smallestLost = size;
            Advance(now);
        }
    }

    /// <summary>Most checks find no change, which the present size and the next larger one prove.</summary>
    private void Advance(DateTimeOffset now)
    {
        (_losses, _silences, _pause) = (0, 0, FirstPause);
        int below = Math.Max(_largestPassed, floor - 1);
        if (_smallestLost - below > 1)
        {
            _size = _largestPassed == Mtu ? Mtu + 1
                : _smallestLost > ceiling ? ceiling
                : (below + _smallestLost) / 2;
            return;
        }

        // A filter that drops all large pings looks the same as a path that is too narrow, so the MTU stays.
        IsTooNarrow = _largestPassed == 0;
        if (!IsTooNarrow)
        {
            Mtu = _largestPassed;
        }

        Restart(now + Period);
    }

    private void Restart(DateTimeOffset due) =>
        (DueAt, _size, _largestPassed, _smallestLost, _losses, _silences) = (due, Mtu, 0, ceiling + 1, 0, 0);
}
