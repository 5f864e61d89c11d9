using System.Diagnostics;
using System.Runtime;
using Keelson.Bench.Embedded.Cases;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>Measures one store with one number of orders.</summary>
internal sealed class OrderLoad(Func<IOrderStore> open, int count)
{
    private const int Tasks = 64;
    private const int RunsMin = 3;
    private const int RunsMax = 10;

    private static readonly TimeSpan Time = TimeSpan.FromSeconds(2);

    private readonly OrderCalls _calls = new(count);

    /// <returns>The figures by the names of their rows.</returns>
    public async Task<Dictionary<string, double>> MeasureAsync(string folder)
    {
        Cost load = await Cost.OfAsync(LoadAsync);
        long bytes = new DirectoryInfo(folder).EnumerateFiles().Sum(static file => file.Length);
        // Stores without asynchronous calls need a thread for each task.
        ThreadPool.SetMinThreads(Tasks, 1);
        using IOrderStore store = open();
        Cost first = await Cost.OfAsync(async () => await _calls.FindAsync(store));
        return new()
        {
            ["CPU µs to load and index one"] = load.CpuMicroseconds / count,
            ["bytes on disk for one"] = (double)bytes / count,
            ["ms for the first lookup"] = first.WallMilliseconds,
            ["CPU µs a lookup"] = (await RepeatAsync(() => _calls.FindAsync(store), tasks: 1)).Cpu,
            ["CPU µs a page of 20"] = (await RepeatAsync(() => _calls.ReadPageAsync(store), tasks: 1)).Cpu,
            ["inserts a second, one at a time"] = (await RepeatAsync(() => _calls.InsertAsync(store), tasks: 1)).Rate,
            [$"inserts a second, {Tasks} tasks"] = (await RepeatAsync(() => _calls.InsertAsync(store), Tasks)).Rate,
            ["CPU µs an insert and a lookup"] = (await RepeatAsync(() => InsertAndFindAsync(store), tasks: 1)).Cpu,
        };
    }

    /// <summary>Only the last run counts, when the code is compiled and the caches are filled.</summary>
    private static async Task<(double Cpu, double Rate)> RepeatAsync(Func<ValueTask> work, int tasks)
    {
        async Task<int> LoopAsync()
        {
            int times = 0;
            for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Time; times++)
            {
                await work();
            }

            return times;
        }

        (int done, Cost cost) = (0, default);
        bool isCompiling = true;
        for (int run = 0; run < RunsMin || (isCompiling && run < RunsMax); run++)
        {
            TimeSpan before = JitInfo.GetCompilationTime();
            IEnumerable<Task<int>> loops = Enumerable.Range(0, tasks).Select(_ => Task.Run(LoopAsync));
            cost = await Cost.OfAsync(async () => done = (await Task.WhenAll(loops)).Sum());
            isCompiling = JitInfo.GetCompilationTime() - before > Time / 100;
        }

        return (cost.CpuMicroseconds / done, done / cost.Wall.TotalSeconds);
    }

    private async Task LoadAsync()
    {
        using IOrderStore store = open();
        await store.LoadAsync(_calls.Orders);
    }

    private async ValueTask InsertAndFindAsync(IOrderStore store)
    {
        await _calls.InsertAsync(store);
        await _calls.FindAsync(store);
    }
}
