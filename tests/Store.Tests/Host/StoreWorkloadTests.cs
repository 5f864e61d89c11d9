using Keelson.Simulation;
using Keelson.Simulation.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>More writes of a program at a time than the store has room for.</summary>
[Category("Long")]
public sealed class StoreWorkloadTests
{
    [Test]
    public async Task Puts_MoreThanFitIntoTheQueue_AllTakePlaceInTheirOrder()
    {
        const int Puts = 20_000;
        await using var store = KeyValueStore.OpenInMemory();
        PutResult[] results = await Task.WhenAll(
            Enumerable.Range(0, Puts).Select(put => store.PutAsync("ship", $"{put}").AsTask()));
        Assert.That(results.Select(static each => each.Revision.Value), Is.Ordered.And.Unique);
        Assert.That(store.Get("ship")?.Value.ToString(), Is.EqualTo($"{Puts - 1}"));
    }

    [Test]
    public async Task Import_IntoLittleMemory_SucceedsAlthoughItsRequestsAreLarge()
    {
        const int Entries = 1_000;
        await using var store = KeyValueStore.OpenInMemory(new StoreOptions().Within(64 << 20));
        await store.ImportAsync(Enumerable.Range(0, Entries).Select(static entry =>
            KeyValuePair.Create<Bytes, Bytes>($"{entry:d8}", new byte[20_000])));
        Assert.That(store.Range(new RangeQuery { Keys = KeyRange.All, CountOnly = true }).Count, Is.EqualTo(Entries));
    }

    [Test]
    public async Task Puts_ThatWaitForRoom_MayBeCancelledAndEndWithTheStore()
    {
        const int Bytes = 1 << 20;
        var log = new LogGate();
        StoreOptions options = SimulatedEngine.Options with { WaitingBytesMax = 2 * Bytes };
        KeyValueStore store = KeyValueStore.Open(
            new SimulatedDisk(new SeededRandom(1)) { Faults = log.Pass }, options);
        log.Close();
        Task[] early = [.. Enumerable.Range(0, 20).Select(_ => store.PutAsync("a", new byte[Bytes]).AsTask())];
        using var caller = new CancellationTokenSource();
        Task cancelled = store.PutAsync("b", "1", cancellationToken: caller.Token).AsTask();
        Task late = store.PutAsync("c", "1").AsTask();
        await caller.CancelAsync();
        Assert.That(
            async () => await cancelled.WaitAsync(TestWait.Limit),
            Throws.InstanceOf<OperationCanceledException>().With.Message.Contains("nothing happened"));
        Task closing = store.DisposeAsync().AsTask();
        Assert.That(
            async () => await late.WaitAsync(TestWait.Limit),
            Throws.InstanceOf<StoreException>().With.Property("Error").EqualTo(StoreError.Stopped));
        log.Open();
        await closing;
        Assert.That(early[0].IsCompletedSuccessfully, Is.True);
    }

    [Test]
    public void Put_OfAThreadThatWaits_WaitsForRoom()
    {
        const int Bytes = 1 << 20;
        const int Threads = 8;
        using var store = KeyValueStore.OpenInMemory(new StoreOptions { WaitingBytesMax = 2 * Bytes });
        Thread[] threads = [.. Enumerable.Range(0, Threads).Select(thread => new Thread(() =>
        {
            for (int put = 0; put < 50; put++)
            {
                store.Put($"{thread}", new byte[Bytes]);
            }
        }))];
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => Assert.That(thread.Join(TestWait.Limit), "a put hangs"));
        Assert.That(store.Range(KeyRange.All).Count, Is.EqualTo(Threads));
    }
}
