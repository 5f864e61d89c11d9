using Keelson.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Keelson.Embedding.Tests;

/// <summary>The store as a service of a program's container.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ServiceTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task AddKeelsonStore_AskedForTwice_IsOneStoreWithItsOptions()
    {
        await using ServiceProvider provider = new ServiceCollection()
            .AddKeelsonStore(_directory, static options => options with { TransactionOperationsMax = 1 })
            .BuildServiceProvider();
        IKeelsonStore store = provider.GetRequiredService<IKeelsonStore>();
        Assert.That(store, Is.SameAs(provider.GetRequiredService<KeyValueStore>()));
        var tooLarge = new Transaction { Then = [Operation.Put("a", "1"), Operation.Put("b", "1")] };
        Assert.That(
            async () => await store.TransactAsync(tooLarge),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.TooManyOperations));
    }

    [Test]
    public void AddKeelsonStore_ContainerClosed_LetsGoOfTheDirectory([Values] bool isAsync)
    {
        ServiceProvider provider = new ServiceCollection().AddKeelsonStore(_directory).BuildServiceProvider();
        KeyValueStore store = provider.GetRequiredService<KeyValueStore>();
        Assert.That(async () => await CloseAsync(provider, isAsync), Throws.Nothing);
        Assert.That(() => store.Get("a"), Throws.TypeOf<ObjectDisposedException>());
        Assert.That(() => KeyValueStore.Open(_directory).Dispose(), Throws.Nothing);
    }

    [Test]
    public async Task AddKeelsonStore_WithLogging_LogsThere()
    {
        using var logs = new RecordingLoggers();
        await using (ServiceProvider provider = new ServiceCollection()
            .AddLogging(builder => builder.AddProvider(logs))
            .AddKeelsonStore(_directory)
            .BuildServiceProvider())
        {
            await provider.GetRequiredService<IKeelsonStore>().PutAsync("a", "1");
        }

        Assert.That(logs.Lines, Is.EqualTo(new[]
        {
            $"Keelson.Store: Opened the store in {_directory} at revision 1",
            $"Keelson.Store: Closed the store in {_directory} at revision 2",
        }));
    }

    [Test]
    public void Store_InMemory_LogsThatItIsThere()
    {
        using var logs = new RecordingLoggers();
        using ILoggerFactory loggers = LoggerFactory.Create(builder => builder.AddProvider(logs));
        KeyValueStore.OpenInMemory(new StoreOptions { LoggerFactory = loggers }).Dispose();
        Assert.That(logs.Lines, Has.Member("Keelson.Store: Opened the store in memory at revision 1"));
    }

    private static async Task CloseAsync(ServiceProvider provider, bool isAsync)
    {
        if (isAsync)
        {
            await provider.DisposeAsync();
        }
        else
        {
            provider.Dispose();
        }
    }
}
