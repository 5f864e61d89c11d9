namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// The clock of a program that can be paused. Timers that fall due meanwhile fire shortly after it resumes, so that a
/// pending write gets ahead of the timer that would have cancelled it.
/// </summary>
internal sealed class ProcessTime(TimeProvider time) : TimeProvider
{
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(1);

    private DateTimeOffset _resumesAt;

    public override long TimestampFrequency => time.TimestampFrequency;

    /// <summary>Time until the program resumes; zero or negative if it is running.</summary>
    public TimeSpan Left => _resumesAt - time.GetUtcNow();

    public void Pause(TimeSpan duration) => _resumesAt = time.GetUtcNow() + duration;

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

    public override long GetTimestamp() => time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer? timer = null;
        timer = time.CreateTimer(Fire, state, dueTime, period);
        return timer;

        void Fire(object? given)
        {
            if (Left > TimeSpan.Zero)
            {
                timer!.Change(Left + Margin, period);
            }
            else
            {
                callback(given);
            }
        }
    }
}
