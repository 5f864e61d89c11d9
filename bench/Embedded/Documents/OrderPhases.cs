using System.Diagnostics;
using Keelson.Bench.Embedded.Cases;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>
/// The phases in the life of a store of orders. Each is meant for a new process, and uses the folder of the one before.
/// </summary>
internal sealed class OrderPhases(Func<IChangingOrderStore> open, int count, string folder)
{
    private const int InsertsAtOnce = 1000;
    private const int WarmUpRuns = 3;
    private const double Megabyte = 1e6;

    private readonly OrderCalls _calls = new(count);
    private readonly Dictionary<string, double> _figures = [];

    /// <summary>In their order. The first two each begin with an empty folder.</summary>
    public static string[] Names { get; } = ["bulk", "load", "open", "lookup", "page", "insert", "update", "index"];

    public static bool BeginsEmpty(string phase) => phase is "bulk" or "load";

    /// <returns>The figures by the names of their rows.</returns>
    public async Task<Dictionary<string, double>> MeasureAsync(string phase)
    {
        await (phase switch
        {
            "bulk" => RunOnceAsync(count, store => store.LoadAsync(_calls.Orders)),
            "load" => RunOnceAsync(count, InsertAllAsync),
            "open" => RunOnceAsync(1, store => _calls.FindAsync(store).AsTask()),
            "lookup" => RepeatAsync(count / 2, _calls.FindAsync),
            "page" => RepeatAsync(count / OrderCalls.PageSize, _calls.ReadPageAsync),
            "insert" => RepeatAsync(count / 40, _calls.InsertAsync),
            "update" => RepeatAsync(count / 40, _calls.UpdateAsync),
            "index" => RunOnceAsync(count, static store => store.BuildIndexAsync()),
            _ => throw new ArgumentException($"expected one of {string.Join(", ", Names)}, found {phase}"),
        });
        using var self = Process.GetCurrentProcess();
        _figures["peak memory, MB"] = self.PeakWorkingSet64 / Megabyte;
        if (BeginsEmpty(phase))
        {
            _figures["disk, MB"] = DiskUse.Megabytes(folder);
        }

        return _figures;
    }

    /// <summary>Opening and closing count too, since a store may put work off until it is closed.</summary>
    private async Task RunOnceAsync(int times, Func<IChangingOrderStore, Task> work)
    {
        Cost cost = await Cost.OfAsync(async () =>
        {
            using IChangingOrderStore store = open();
            await work(store);
        });
        _figures["CPU µs"] = cost.CpuMicroseconds / times;
        _figures["allocated bytes"] = (double)cost.AllocatedBytes / times;
    }

    /// <summary>The first run includes the JIT's work and fills the caches. The last one is warm.</summary>
    private async Task RepeatAsync(int times, Func<IChangingOrderStore, ValueTask> work)
    {
        using IChangingOrderStore store = open();
        async Task RunAsync()
        {
            for (int done = 0; done < times; done++)
            {
                await work(store);
            }
        }

        _figures["CPU µs"] = (await Cost.OfAsync(RunAsync)).CpuMicroseconds / times;
        for (int run = 0; run < WarmUpRuns; run++)
        {
            await RunAsync();
        }

        Cost warm = await Cost.OfAsync(RunAsync);
        _figures["CPU µs, warm"] = warm.CpuMicroseconds / times;
        _figures["allocated bytes"] = (double)warm.AllocatedBytes / times;
    }

    private async Task InsertAllAsync(IChangingOrderStore store)
    {
        // With nothing to load, this only creates the indexes.
        await store.LoadAsync([]);
        foreach (BenchOrder[] orders in _calls.Orders.Chunk(InsertsAtOnce))
        {
            await store.InsertAsync(orders);
        }
    }
}
