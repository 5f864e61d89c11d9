namespace Keelson.Store.Tests.Host;

/// <summary>A program's watch gets a revision that is too large for its queue, if the memory has room for it.</summary>
internal sealed class WholeRevisionTests
{
    private static readonly StoreOptions Options = new() { WatchRevisionBytesMax = 3 << 20 };

    [Test]
    public async Task Watch_RevisionAboveTheQueue_GetsItWhole_AndGoesOn()
    {
        await using var store = KeyValueStore.OpenInMemory(Options);
        IAsyncEnumerable<WatchBatch> watch = await DeleteAsync(store, megabytes: 8);
        await store.PutAsync("later", "1");
        WatchBatch[] batches = await watch.Take(2).ToArrayAsync();
        Assert.That(batches[0].Changes.Sum(static change => change.Previous!.Value.Length), Is.EqualTo(8 << 20));
        Assert.That(batches[1].Changes.Single().KeyValue.Key.ToString(), Is.EqualTo("later"));
    }

    [Test]
    public async Task Watch_RevisionAboveTheMemory_EndsWithTheReason()
    {
        await using var store = KeyValueStore.OpenInMemory(Options);
        IAsyncEnumerable<WatchBatch> watch = await DeleteAsync(store, megabytes: 13);
        Assert.That(
            async () => await watch.FirstAsync(),
            Throws.TypeOf<StoreException>().With.Message.Contains("revision 15 has more events"));
    }

    private static async Task<IAsyncEnumerable<WatchBatch>> DeleteAsync(KeyValueStore store, int megabytes)
    {
        for (int key = 0; key < megabytes; key++)
        {
            await store.PutAsync($"k{key}", new byte[1 << 20]);
        }

        DeleteResult deleted = await store.DeleteAsync(KeyRange.All);
        return store.WatchAsync(KeyRange.All, deleted.Revision, new WatchChangesOptions { ReturnPrevious = true });
    }
}
