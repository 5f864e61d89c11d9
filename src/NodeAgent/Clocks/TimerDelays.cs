namespace Keelson.NodeAgent.Clocks;

/// <summary>Durations from pod specs, which may exceed a timer's maximum of 49.7 days.</summary>
internal static class TimerDelays
{
    private static readonly TimeSpan Max = TimeSpan.FromDays(49);

    /// <summary>Caps a duration: for timeouts too long to matter, and for callers that check again anyway.</summary>
    public static TimeSpan Limit(TimeSpan wanted) => wanted < Max ? wanted : Max;

    public static async Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellation)
    {
        for (; delay > Max; delay -= Max)
        {
            await Task.Delay(Max, time, cancellation);
        }

        await Task.Delay(delay, time, cancellation);
    }
}
