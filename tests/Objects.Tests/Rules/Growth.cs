using System.Runtime.InteropServices;

namespace Keelson.Objects.Tests.Rules;

/// <summary>
/// Distinguishes quadratic from linear work on a busy machine. It compares CPU times, takes the minimum of several
/// runs, and repeats the measurement before it reports an error.
/// </summary>
internal static class Growth
{
    /// <summary>The ratio of the sizes.</summary>
    public const int Factor = 10;

    /// <summary>Linear work can take up to three times longer than expected because of cache misses.</summary>
    private const double SlowdownMax = 3;

    private const int TriesMax = 12;
    private const int ThreadProcessorTime = 3;

    /// <summary>Shorter times are accepted in any case.</summary>
    private static readonly TimeSpan Negligible = TimeSpan.FromMilliseconds(10);

    /// <param name="few">Runs the small case.</param>
    /// <param name="many">Runs the case that is larger by the factor.</param>
    public static bool IsSteep(Action few, Action many)
    {
        TimeSpan timeOfMany = Measure(many);
        TimeSpan timeOfFew = TimeSpan.MaxValue;
        for (int tries = 0; timeOfMany > Negligible; tries++)
        {
            timeOfFew = Min(timeOfFew, Measure(few));
            if (timeOfMany < SlowdownMax * Factor * timeOfFew)
            {
                return false;
            }

            if (tries == TriesMax)
            {
                return true;
            }

            timeOfMany = Min(timeOfMany, Measure(many));
        }

        return false;
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Measure(Action work)
    {
        TimeSpan start = ReadProcessorTime();
        work();
        return ReadProcessorTime() - start;
    }

    private static TimeSpan ReadProcessorTime() => ReadClock(ThreadProcessorTime, out Timespec moment) == 0
        ? TimeSpan.FromSeconds(moment.Seconds) + TimeSpan.FromMicroseconds(moment.Nanoseconds / 1000)
        : throw new InvalidOperationException("the system does not count a thread's time");

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ReadClock(int clock, out Timespec moment);

    [StructLayout(LayoutKind.Sequential)]
    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
