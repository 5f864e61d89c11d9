using System.Runtime.CompilerServices;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: queries are right after power cuts in the middle of writes, repairs and builds.</summary>
public sealed class QueryModelTests
{
    private static readonly StoreOptions Options = new() { LogSegmentBytes = 4 << 20, Failed = static _ => { } };

    [Test]
    public async Task Queries_AfterPowerCuts_AreThoseOfLinq([Range(1, 4)] int seed)
    {
        var random = new Random(seed);
        var disk = new SimulatedDisk(new SeededRandom((ulong)seed));
        var model = new QueryModel(seed, names: seed % 2 == 0 ? 700 : 40);
        for (int round = 0; round < 3; round++)
        {
            KeyValueStore store = Open(null, disk, Options);
            await IndexTests.ImportAsync(store, count: seed % 2 == 0 ? 700 : 10);
            await OrderBook.Plain(store).DropIndexAsync(random.GetItems(["customer", "tag", "none"], 1)[0]);
            disk.FailCall(disk.Calls + random.Next(1, 60), DiskFault.PowerCut);
            await WorkUntilStoppedAsync(store, model, random.Next());
            try
            {
                await store.DisposeAsync();
            }
            catch (StoreDiskException)
            {
                // If only reads have met the dead disk, the store still tries its last checkpoint.
            }

            disk.Crash();
            await using KeyValueStore again = Open(null, disk, Options);
            await model.RunAsync(again, again, writes: 150, round);
            if (round == 1)
            {
                await again.CompactAsync(again.Revision, physical: true);
            }
        }

        Assert.That(model.Compared.Items, Is.GreaterThan(50));
    }

    [Test]
    public async Task Close_OnADeadDisk_ThrowsTheStoresExceptionAndLosesNothing([Values] bool awaits)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        KeyValueStore store = Open(null, disk, Options);
        await store.PutAsync("key", "value");
        disk.Faults = static call => call.File.StartsWith("root", StringComparison.Ordinal)
            ? DiskFault.PowerCut
            : DiskFault.None;

        await Assert.ThrowsAsync<StoreDiskException>(
            () => awaits ? store.DisposeAsync().AsTask() : Task.Run(store.Dispose));

        disk.Faults = null;
        disk.Crash();
        await using KeyValueStore again = Open(null, disk, Options);
        Assert.That($"{again.Get("key")?.Value}", Is.EqualTo("value"));
    }

    /// <summary>These tests see only what programs see, and no program can give a store its disk.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod)]
    private static extern KeyValueStore Open(KeyValueStore? type, IDisk disk, StoreOptions options);

    private static async Task WorkUntilStoppedAsync(KeyValueStore store, QueryModel model, int seed)
    {
        var book = new OrderBook(store);
        Task[] work =
        [
            book.ByCustomer.BuildAsync().AsTask(),
            book.ByTag.BuildAsync().AsTask(),
            Task.Run(() => model.WriteAsync(store, int.MaxValue, new Random(seed))),
        ];
        Exception? end = await Assert.CatchAsync(() => Task.WhenAll(work));
        Assert.That(end is StoreDiskException or StoreException { Error: StoreError.Stopped }, $"{end}");
    }
}
