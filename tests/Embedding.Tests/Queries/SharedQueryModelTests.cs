using Keelson.Cluster;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Remote;
using Keelson.Processes;
using Keelson.Remote;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: queries are right after members of a store have ended amid writes and builds.</summary>
public sealed class SharedQueryModelTests
{
    private const int Items = 700;

    [TestCase("keelson", Category = "Long")]
    [TestCase("etcd", Category = "System")]
    public async Task Queries_AfterAllServersWereKilled_AreThoseOfLinq(string program)
    {
        var model = new QueryModel(seed: 2, Items);
        using var servers = new TestServers(program, 3);
        await servers.StartAsync();
        Task work;
        await using (var first = new RemoteStore(servers.Options))
        {
            work = await BeginWorkAsync(first, model);
            await servers.StartAsync();
        }

        await RequireEndAsync(work);
        await using var one = new RemoteStore(servers.Options);
        await using var other = new RemoteStore(servers.Options);
        await model.RunAsync(one, other, writes: 100, round: 0);
        Assert.That(model.Compared.Items, Is.GreaterThan(50));
    }

    [Test]
    [Category("Long")]
    public async Task Queries_AfterAllReplicasHaveStopped_AreThoseOfLinq()
    {
        var model = new QueryModel(seed: 3, Items);
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(3);
        Task work = await BeginWorkAsync(replicas[0].Store, model);
        await replicas.StopAsync(0, 1, 2);
        await RequireEndAsync(work);

        await replicas.StartAsync(3);
        await model.RunAsync(replicas[1].Store, replicas[2].Store, writes: 100, round: 0);
        Assert.That(model.Compared.Items, Is.GreaterThan(50));
    }

    [Test]
    [Category("Long")]
    public async Task Queries_AfterTheReplicaThatBuildsWasKilled_AreThoseOfLinq_AlsoOnThatOne()
    {
        var model = new QueryModel(seed: 4, Items);
        await using var replicas = new TestReplicas();
        string[] words = [GetType().Assembly.Location, "queries", replicas.ConnectionStringOf(3, 0)];
        using (var builder = new ChildProcess(new("dotnet", words)))
        {
            await replicas.StartAsync(3, 1, 2);
            await builder.WaitForLineAsync("working");
            builder.Kill();
        }

        await replicas.StartAsync(3, 0);
        await model.RunAsync(replicas[0].Store, replicas[1].Store, writes: 100, round: 0);
        Assert.That(model.Compared.Items, Is.GreaterThan(50));
    }

    /// <summary>What the replica in another process does.</summary>
    internal static async Task WorkUntilKilledAsync(string connectionString)
    {
        await using KeelsonConnection connection = await KeelsonConnection.OpenAsync(connectionString);
        Task work = await BeginWorkAsync(connection.Store, new QueryModel(seed: 4, Items));
        await Console.Out.WriteLineAsync(work.IsCompleted ? "ended too early" : "working");
        await work;
    }

    /// <returns>The builds and an endless writer, once they have begun to write.</returns>
    private static async Task<Task> BeginWorkAsync(IKeelsonStore store, QueryModel model)
    {
        await IndexTests.ImportAsync(store, Items);
        long imported = (await store.PutAsync("other", "")).Revision.Value;
        var book = new OrderBook(store);
        Task work = Task.WhenAll(
            book.ByCustomer.BuildAsync().AsTask(),
            book.ByTag.BuildAsync().AsTask(),
            Task.Run(() => model.WriteAsync(store, int.MaxValue, new Random(1))));
        while (!work.IsCompleted && (await store.RangeAsync(KeyRange.Single("other"))).Revision.Value < imported + 8)
        {
            await Task.Yield();
        }

        return work;
    }

    private static async Task RequireEndAsync(Task work)
    {
        Exception? end = await Assert.CatchAsync(() => work.WaitAsync(Patience.Limit));
        Assert.That(end is StoreException or ObjectDisposedException, $"{end}");
    }
}
