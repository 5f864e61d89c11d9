using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Embedding.Tests.Remote;
using Keelson.Remote;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>
/// Goal: while several versions of a program run, transactions are serializable, unique keys stay so, queries and views
/// are those of LINQ, and neither a migration nor an older program loses anything.
/// </summary>
public sealed class WorkshopModelTests
{
    [Test]
    public async Task Editions_OnOneStore_AgreeWithTheModel([Range(1, 2)] int seed)
    {
        // A store that only one program can open drops the indexes of other versions, so all are behind a wrapper.
        await using KeyValueStore store = KeyValueStore.OpenInMemory();
        await RunAsync(new(seed, HookedStore.Elsewhere(store), () => HookedStore.Elsewhere(store)), calls: 30);
    }

    [Test]
    [Category("Slow")]
    public async Task Editions_OnThreeReplicas_AgreeWithTheModel()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(3);
        int programs = 0;
        IKeelsonStore Connect() =>
            ++programs < 3 ? replicas[programs].Store : HookedStore.Elsewhere(replicas[programs % 3].Store);

        await RunAsync(new(seed: 4, replicas[0].Store, Connect), calls: 15);
    }

    [Test]
    [Category("System")]
    public async Task Editions_OnEtcd_AgreeWithTheModel()
    {
        using var servers = new TestServers("etcd", 1);
        await servers.StartAsync("--unsafe-no-fsync");
        List<RemoteStore> stores = [];
        IKeelsonStore Connect()
        {
            stores.Add(new RemoteStore(servers.Options));
            return stores[^1];
        }

        try
        {
            await RunAsync(new(seed: 5, Connect(), Connect), calls: 15);
        }
        finally
        {
            await Task.WhenAll(stores.Select(static store => store.DisposeAsync().AsTask()));
        }
    }

    private static async Task RunAsync(WorkshopModel model, int calls)
    {
        await model.RunAsync(calls);
        await TestContext.Out.WriteLineAsync($"checked: {model.Journal}");
        Assert.That(model.Journal.Checked.Keys, Is.SupersetOf(new[] { "commits", "queries", "states", "writes" }));
    }
}
