namespace Keelson.Bench.Growth;

/// <summary>Notes the CPU time of each step, divided by the amount of work that its caller has asked for.</summary>
/// <param name="size">How many keys, items or leases the store gets.</param>
/// <param name="cpuTime">Of all processes that take part.</param>
internal sealed class Meter(int size, Func<TimeSpan> cpuTime, Dictionary<string, double> costs)
{
    /// <summary>How often a single call is repeated.</summary>
    public const int Calls = 300;

    public int Size => size;

    /// <summary>The numbers below the size, in an order that is not that of the keys.</summary>
    public IEnumerable<int> Numbers => Enumerable.Range(0, size).Shuffle();

    /// <summary>Starts a thousand calls at a time, as the manual advises.</summary>
    public static async Task TogetherAsync(IEnumerable<int> numbers, Func<int, Task> call)
    {
        foreach (int[] some in numbers.Chunk(1000))
        {
            await Task.WhenAll(some.Select(call));
        }
    }

    /// <summary>For a call whose cost should not depend on the size. Each gets another number below the size.</summary>
    public Task PerCallAsync(string name, Func<int, Task> call) => MeasureAsync(name, Calls, async () =>
    {
        for (long count = 0; count < Calls; count++)
        {
            await call((int)(count * size / Calls));
        }
    });

    /// <summary>For work on all of the data.</summary>
    public Task PerItemAsync(string name, Func<Task> work) => MeasureAsync($"{name}, per item", size, work);

    /// <summary>For work on a share of the data.</summary>
    public Task PerItemAsync(string name, int count, Func<Task> work) => MeasureAsync($"{name}, per item", count, work);

    /// <summary>Waits for the work that earlier steps have left to the background, such as a checkpoint.</summary>
    private async Task SettleAsync()
    {
        var pause = TimeSpan.FromMilliseconds(100);
        for (TimeSpan before = TimeSpan.Zero; cpuTime() - before > pause / 10; await Task.Delay(pause))
        {
            before = cpuTime();
        }
    }

    private async Task MeasureAsync(string name, int count, Func<Task> work)
    {
        await Console.Error.WriteAsync($"{size:N0}: {name}");
        await SettleAsync();
        GC.Collect();
        TimeSpan before = cpuTime();
        await work();
        costs[name] = (cpuTime() - before).TotalMicroseconds / count;
        await Console.Error.WriteLineAsync($": {costs[name]:N1} µs");
    }
}
