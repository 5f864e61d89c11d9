namespace Keelson.NodeAgent.Clocks;

/// <summary>Times of pods, which may be longer than the 49.7 days that a timer takes.</summary>
internal static class LongTimes
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(49);

    /// <summary>For limits that nobody waits to see, and for those who look again anyway.</summary>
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
