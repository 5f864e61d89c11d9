using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>The extension methods work on a program's own implementation of the interface, such as a mock.</summary>
public sealed class OwnStoreTests
{
    [Test]
    public async Task ReadingHelpers_OnAProgramsOwnStore_CallOnlyItsReads()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.PutAsync("config/k", "v");
        List<string> calls = [];
        IKeelsonStore own = Plugins.HookedStore.Create(store, calls.Add);

        await own.EnumerateAsync(KeyRange.All).CountAsync();
        await own.GetOrCreateAsync("config/k", static _ => new("new"));
        await own.GetLockHolderAsync("lock");
        Assert.That(calls, Is.EqualTo(["Range", "Get", "Range"]));
    }

    /// <summary>The mock refuses every asynchronous method.</summary>
    [Test]
    public async Task Helpers_OnAMockWithOnlySynchronousReads_UseThose()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.PutAsync("k", "v");
        IKeelsonStore mock = Plugins.SynchronousStore.Over(store);

        Assert.That($"{(await mock.GetOrCreateAsync("k", static _ => new("new"))).Value}", Is.EqualTo("v"));
        Assert.That(await mock.EnumerateAsync(KeyRange.All).CountAsync(), Is.EqualTo(1));
    }
}
