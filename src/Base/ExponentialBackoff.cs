namespace Keelson.Base;

/// <summary>A delay that doubles with each failure in a row, up to a limit.</summary>
/// <param name="first">After the first failure.</param>
/// <param name="longest">The limit.</param>
internal sealed class ExponentialBackoff(TimeSpan first, TimeSpan longest)
{
    public TimeSpan First => first;

    public TimeSpan Longest => longest;

    /// <summary>The delay that follows <paramref name="previous"/>, which is zero if there was none.</summary>
    public TimeSpan After(TimeSpan previous) =>
        TimeSpan.FromTicks(Math.Clamp(previous.Ticks * 2, first.Ticks, longest.Ticks));

    /// <summary>The delay after <paramref name="count"/> failures in a row, at least one.</summary>
    public TimeSpan AfterFailures(int count) =>
        TimeSpan.FromTicks((long)Math.Min(first.Ticks * Math.Pow(2, count - 1), longest.Ticks));
}
