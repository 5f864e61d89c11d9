using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Gives each test an empty store in memory.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public abstract class StoreFixture : IAsyncDisposable
{
    protected KeyValueStore Store { get; } = KeyValueStore.OpenInMemory();

    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Ends with the test's patience, so that a test that waits for nothing fails.</summary>
    protected static async Task<T> WithTimeoutAsync<T>(Task<T> task) => await task.WaitAsync(TimeSpan.FromSeconds(30));

    protected static async Task WithTimeoutAsync(Task task) => await task.WaitAsync(TimeSpan.FromSeconds(30));
}
