using System.Diagnostics;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>What this process spent on something.</summary>
/// <param name="Cpu">Of all threads, including the JIT's.</param>
/// <param name="Wall">Until it was done.</param>
/// <param name="AllocatedBytes">On the garbage-collected heap.</param>
internal readonly record struct Cost(TimeSpan Cpu, TimeSpan Wall, long AllocatedBytes)
{
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(1);

    // The clock of CPU time ticks every few milliseconds on some machines.
    private static readonly TimeSpan MeasuredTime = TimeSpan.FromSeconds(0.5);

    public double CpuMicroseconds => Cpu.TotalMicroseconds;

    public double CpuMilliseconds => Cpu.TotalMilliseconds;

    public double WallMicroseconds => Wall.TotalMicroseconds;

    public double WallMilliseconds => Wall.TotalMilliseconds;

    public static Cost Of(Action action)
    {
        Cost before = Now();
        action();
        return Since(before);
    }

    public static async Task<Cost> OfAsync(Func<Task> action)
    {
        Cost before = Now();
        await action();
        return Since(before);
    }

    /// <summary>The mean of many runs, after enough warm-up runs to compile everything.</summary>
    public static Cost OfWarm(Action action)
    {
        Repeat(action, WarmUpTime);
        Cost before = Now();
        int times = Repeat(action, MeasuredTime);
        Cost all = Since(before);
        return new Cost(all.Cpu / times, all.Wall / times, all.AllocatedBytes / times);
    }

    private static int Repeat(Action action, TimeSpan time)
    {
        int times = 0;
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < time; times++)
        {
            action();
        }

        return times;
    }

    private static Cost Now() => new(
        Environment.CpuUsage.TotalTime,
        Stopwatch.GetElapsedTime(0),
        GC.GetTotalAllocatedBytes(precise: true));

    private static Cost Since(Cost before)
    {
        Cost now = Now();
        return new Cost(now.Cpu - before.Cpu, now.Wall - before.Wall, now.AllocatedBytes - before.AllocatedBytes);
    }
}
