namespace Keelson.Objects;

/// <summary>Times that objects give in seconds.</summary>
internal static class Seconds
{
    private const long Max = 100L * 365 * 24 * 60 * 60;

    /// <summary>
    /// Capped at a hundred years. Users write the largest number to mean "never", but no date type reaches that far.
    /// </summary>
    public static TimeSpan ToTimeSpan(long seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, -Max, Max));
}
