namespace Keelson.Support;

/// <summary>The system's clock with an offset, for real servers whose timers have to keep running.</summary>
public sealed class ShiftedTime : TimeProvider
{
    /// <summary>Added to the date, as when somebody sets the clock.</summary>
    public TimeSpan Date { get; set; }

    /// <summary>Added to the timestamps that measure durations.</summary>
    public TimeSpan Uptime { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Date;

    public override long GetTimestamp() => base.GetTimestamp() + (long)(Uptime.TotalSeconds * TimestampFrequency);
}
