namespace Keelson.Base.Tasks;

/// <summary>
/// Periodic timers that tick at multiples of their period in the time of day, so that they tick together. A tick wakes
/// the runtime's timer thread and two or three of its pool, which costs an idle server far more than its checks do.
/// And what several masters renew at the same moment shares its writes to the log.
/// </summary>
/// <remarks>Nothing depends on the time of day being right. Virtual clocks are not aligned.</remarks>
internal static class AlignedTimers
{
    private static readonly AlignedTime Aligned = new();

    // The runtime's timers count from the boot, and keep their phase (dotnet/runtime, Timer.cs: FireNextTimers).
    private static readonly long BootMilliseconds =
        DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Environment.TickCount64;

    /// <summary>A provider whose periodic timers may first tick early.</summary>
    public static TimeProvider WithAlignedTicks(this TimeProvider time) => time == TimeProvider.System ? Aligned : time;

    /// <summary>The time until such a timer would tick: more than zero, and at most the period.</summary>
    public static TimeSpan UntilAlignedTick(this TimeProvider time, TimeSpan period)
    {
        long milliseconds = (long)period.TotalMilliseconds;
        if (time != TimeProvider.System || milliseconds <= 0)
        {
            return period;
        }

        long now = Math.Abs(BootMilliseconds + Environment.TickCount64);
        return TimeSpan.FromMilliseconds(milliseconds - (now % milliseconds));
    }

    private sealed class AlignedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == period ? System.UntilAlignedTick(period) : dueTime, period);
    }
}
