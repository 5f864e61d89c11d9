namespace Keelson.NodeAgent.Images;

/// <summary>Writes how long a pull took.</summary>
internal static class PullDurationText
{
    /// <summary>A duration in whole milliseconds, as Go writes it: 45ms, 1.2s, 1m5.25s.</summary>
    public static string Of(TimeSpan time) =>
        time < TimeSpan.FromSeconds(1)
            ? string.Create(CultureInfo.InvariantCulture, $"{(int)time.TotalMilliseconds}ms")
        : time < TimeSpan.FromMinutes(1)
            ? string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(time.TotalMilliseconds) / 1000:0.###}s")
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{(int)time.TotalMinutes}m{Math.Floor(time.TotalMilliseconds % 60_000) / 1000:0.###}s");
}
