namespace Keelson.NodeAgent.Clocks;

/// <summary>Durations from pod specs, which may exceed a timer's maximum of 49.7 days.</summary>
internal static class LongTimes
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(49);

    /// <summary>Caps a duration: for timeouts too long to matter, and for callers that check again anyway.</summary>
    public static TimeSpan Limit(TimeSpan wanted) => wanted < Longest ? wanted : Longest;

    public static async Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellation)
    {
        for (; delay > Longest; delay -= Longest)
        {
            await Task.Delay(Longest, time, cancellation);
        }

        await Task.Delay(delay, time, cancellation);
    }
}
